using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Compares three machines of one node with three machines of several. A machine's rate of writes is limited by its busiest thread, so that
/// thread's CPU time for each write of the cluster estimates the gain on many cores. Every node has the same number of requests in flight.
/// </summary>
internal static class MachinesCase
{
    private const int Rows = 100_000;
    private const int WarmUpRounds = 6;
    private const int Rounds = 5;
    private const int InFlightPerNode = 256;

    /// <summary>
    /// The aim for the busiest thread's CPU time, as a share of that with one node on a machine. With six nodes, each has a sixth
    /// of the writes, but commits them in smaller batches.
    /// </summary>
    private const double BusiestAim = 0.25;

    /// <summary>The threads of a node that cannot share their work, by the names that the kernel shows.</summary>
    private static readonly (string Thread, string Title)[] SerialThreads =
        [("storage commit", "commit"), ("network", "network"), ("rocksdb:high", "flush")];

    public static async Task RunAsync(int nodesPerMachine)
    {
        var (one, several) = (await MeasureAsync(1), await MeasureAsync(nodesPerMachine));
        Console.WriteLine($"µs of CPU time for each write of the cluster, with 1 and with {nodesPerMachine} nodes on a machine:");
        foreach (var (index, (_, title)) in SerialThreads.Index())
        {
            Say($"the busiest node's {title} thread", one.Busiest[index], several.Busiest[index]);
        }

        Say("all nodes", one.Total, several.Total);
        Verdict.AtMost("the busiest thread, against one node on a machine", several.Busiest.Max() / one.Busiest.Max(), aim: BusiestAim);

        static void Say(string what, double before, double after) =>
            Console.WriteLine(FormattableString.Invariant($"  {before,7:F2} {after,7:F2}  x {after / before:F2}  {what}"));
    }

    /// <summary>
    /// Measures the CPU time for a write, in the busiest thread of each kind and in total, as medians of the rounds. Each node is
    /// configured for one core, and so has one network thread.
    /// </summary>
    private static async Task<(double[] Busiest, double Total)> MeasureAsync(int nodesPerMachine)
    {
        await using var cluster = await BenchCluster.StartMachinesAsync(
            nodesPerMachine, $"--Storage:NodesOnMachine={Environment.ProcessorCount}", "--Timeouts:Write=30s");
        var nodes = Enumerable.Range(0, cluster.Servers.Count).Select(cluster.ProcessId).ToList();
        var load = await cluster.CreateLoadAsync(Rows) with { Connections = nodes.Count, InFlight = InFlightPerNode };
        var rounds = new List<(double[] Busiest, double Total)>();
        for (var round = 0; round < WarmUpRounds + Rounds; round++)
        {
            var (threads, total) = (Array.ConvertAll(SerialThreads, one => CpuOf(one.Thread)), cluster.CpuSeconds());
            var scale = 1e6 / new LoadLoop(load).Run(CancellationToken.None).Operations;
            var busiest = SerialThreads.Zip(
                threads, (one, before) => CpuOf(one.Thread).Zip(before, static (now, then) => now - then).Max());
            rounds.Add(([.. busiest.Select(seconds => seconds * scale)], (cluster.CpuSeconds() - total) * scale));
        }

        var measured = rounds[WarmUpRounds..];
        return (
            [.. SerialThreads.Select((_, index) => Figures.Median(measured.Select(one => one.Busiest[index])))],
            Figures.Median(measured.Select(static one => one.Total)));

        List<double> CpuOf(string thread) => nodes.ConvertAll(node => ProcessFigures.CpuSecondsOf(node, thread));
    }
}
