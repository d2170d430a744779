using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Compares the CPU time of a request at full load with that of the <see cref="Baseline"/>. Two clusters get equally many
/// requests, so their memtables and caches fill in step. Their turns are short, so the host's other work slows both equally.
/// </summary>
internal static class ReleaseCase
{
    private const int Turns = 10;
    private const int RequestsOfTurn = 5_000;
    private const int Rows = 100_000;
    private const int Devices = 1_000;
    private const int Carts = 50_000;

    /// <summary>
    /// The bound on this build's CPU time as a multiple of the baseline's. Equal builds have measured 1.00 to 1.02, apart from the Merkle
    /// hashing that 0.13.0 does on a timer. That only lowers the ratio.
    /// </summary>
    private const double RatioMax = 1.06;

    /// <summary>A node counts as warm once the JIT compiler takes less than this share of its time.</summary>
    private const double CompilingShareMax = 0.05;

    /// <summary>
    /// The least number of warm-up rounds. Code that runs once for each batch becomes hot only after this many, and the idle JIT
    /// compiler would make a node seem warm before that.
    /// </summary>
    private const int WarmUpRoundsMin = 10;
    private const int WarmUpRoundsMax = 30;

    /// <param name="kinds">The requests to measure, in this order; all if empty.</param>
    public static async Task RunAsync(int rounds, string[] kinds)
    {
        var baseline = await Baseline.PathAsync();
        await using var ours = await BenchCluster.StartProgramAsync(CoterieCommand.Path);
        await using var theirs = await BenchCluster.StartProgramAsync(baseline);
        Side[] sides = [await PrepareAsync(ours), await PrepareAsync(theirs)];
        kinds = kinds.Length > 0 ? kinds : ["write", "read", "append", "add"];
        foreach (var kind in kinds.Distinct())
        {
            WarmUp(sides, kind);
        }

        foreach (var kind in kinds)
        {
            Judge(kind, [.. Enumerable.Range(0, rounds).Select(_ => Round(sides, kind))]);
        }
    }

    private static async Task<Side> PrepareAsync(BenchCluster cluster)
    {
        var write = await cluster.CreateLoadAsync(Rows) with { Connections = 3, InFlight = 128 };
        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync("CREATE TABLE k.events (device bigint, at timeuuid, v blob, PRIMARY KEY (device, at)) "
            + "WITH CLUSTERING ORDER BY (at DESC) AND default_time_to_live = 86400");
        await client.AskAsync("CREATE TABLE k.carts (id bigint PRIMARY KEY, items map<blob, bigint>)");
        var append = await cluster.PrepareAsync("INSERT INTO k.events (device, at, v) VALUES (?, now(), ?)");
        var add = await cluster.PrepareAsync("UPDATE k.carts SET items[?] = 1 WHERE id = ?");
        return new Side(cluster, new()
        {
            ["write"] = write,
            ["read"] = write with { Workload = LoadWorkload.Read },
            ["append"] = write with { WriteId = append, Rows = Devices },
            ["add"] = write with { WriteId = add, Rows = Carts, ValueBytes = 8, ValueFirst = true },
        });
    }

    private static void WarmUp(Side[] sides, string kind)
    {
        for (var round = 1; round <= WarmUpRoundsMax; round++)
        {
            if (Round(sides, kind).All(static cost => cost.CompilingShare < CompilingShareMax) && round >= WarmUpRoundsMin)
            {
                return;
            }
        }
    }

    // Sends requests to the two clusters in turns, and returns the cost for each. A cluster's work during the other's turn counts
    // too, since its own requests caused it.
    private static Cost[] Round(Side[] sides, string kind)
    {
        var before = Array.ConvertAll(sides, static side => side.Cluster.Threads());
        var errors = new long[sides.Length];
        for (var turn = 0; turn < Turns * sides.Length; turn++)
        {
            var side = turn % sides.Length;
            errors[side] += new LoadLoop(sides[side].Loads[kind]).Send(RequestsOfTurn, CancellationToken.None).Errors.Values.Sum();
        }

        return [.. sides.Select((side, i) => Cost.Since(before[i], side.Cluster, Turns * RequestsOfTurn, errors[i]))];
    }

    // Judges the sum of the rounds, since a median would leave out the rounds with flushes and compactions.
    private static void Judge(string kind, List<Cost[]> rounds)
    {
        var (ours, theirs) = (Cost.Sum(rounds.ConvertAll(static one => one[0])), Cost.Sum(rounds.ConvertAll(static one => one[1])));
        Cost.Print(kind, rounds);
        Verdict.Require($"no {kind} failed", ours.Errors + theirs.Errors == 0);
        Verdict.AtMost($"CPU time of one {kind}, against the baseline", ours.Microseconds() / theirs.Microseconds(), RatioMax, aim: 1);
    }

    private sealed record Side(BenchCluster Cluster, Dictionary<string, LoadOptions> Loads);
}
