using System.Buffers.Binary;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Checks that a page never shows part of a single-partition batch. One writer keeps replacing the only current version of a note, and
/// repeats each batch until a quorum has it. So each QUORUM read must find a version, none beside its successor, and none older than the
/// last acknowledged. A slow read may find several, since later batches reach a replica in any order.
/// </summary>
public sealed record IsolationRun : ClusterRun
{
    private const int Readers = 3;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);

    public IsolationRun() => Span = TimeSpan.FromSeconds(10);

    /// <summary>An add-wins table, whose replicas omit deleted rows.</summary>
    public static IsolationRun AddWins { get; } = new() { IsAddWins = true, Restriction = "note = 1" };

    public static IsolationRun Filtered { get; } = new();

    public static IsolationRun Indexed { get; } = new() { IsIndexed = true };

    public bool IsAddWins { get; init; }

    public bool IsIndexed { get; init; }

    /// <summary>The WHERE clause that finds the current version.</summary>
    public string Restriction { get; init; } = "is_current = true";

    /// <summary>The LIMIT clause of all reads, if any.</summary>
    public string Limit { get; init; } = "";

    /// <summary>
    /// Whether the table has read repair. That copies rows, not batches, so under faults it can bring a version to a replica that
    /// later gets the previous version without its deletion. A read may then find both, but must still find at least one.
    /// </summary>
    public bool RepairsOnRead { get; init; }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("versions");
        var clients = new ClientPool(cluster.Simulation, cluster.CqlAddresses, random, 1 + Readers, network: 7);
        var (acknowledged, current, next) = (0, NewTag(random), NewTag(random));
        string? wrong = null;
        clients.Prepare(Schema(), TimeSpan.FromSeconds(30));
        clients.Insist(Inserting(current, 0), All, HealLimit);
        clients.Start((connection, number) => number == 1 ? WriteAsync(connection) : ReadAsync(connection), TimeSpan.FromMilliseconds(10));
        faults.RunFor(Span);
        faults.HealAll();
        clients.Stop(TimeSpan.FromSeconds(30));
        cluster.AwaitServing(HealLimit);
        (report.Succeeded, report.Failed) = (clients.Succeeded, clients.Failed);
        report.Wrong = wrong ?? clients.Wrong;

        async Task WriteAsync(CqlClient connection)
        {
            var number = acknowledged + 1;
            var batch = $"BEGIN UNLOGGED BATCH {Retiring(current, number)}; {Inserting(next, number)} APPLY BATCH";
            if ((await clients.QueryAsync(connection, new CqlRequest(batch, Quorum), RequestTimeout)).Outcome == CqlOutcome.Ok)
            {
                (acknowledged, current, next) = (number, next, NewTag(random));
            }
        }

        async Task ReadAsync(CqlClient connection)
        {
            var least = acknowledged;
            var select = $"SELECT number FROM sim.notes WHERE {Restriction} {Limit} ALLOW FILTERING";
            var answer = await clients.QueryAsync(connection, new CqlRequest(select, Quorum), RequestTimeout);
            var found = answer.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0])).ToList();
            if (answer.Outcome == CqlOutcome.Ok)
            {
                var lacksDeletion = found.Exists(number => found.Contains(number + 1));
                var isWhole = found.Count > 0 && (!lacksDeletion || (RepairsOnRead && Faults != FaultOptions.None));
                wrong ??= !isWhole ? $"a read after batch {least} shows part of a batch: versions [{string.Join(", ", found)}]"
                    : found.Min() < least ? $"a read after batch {least} shows the older version {found.Min()}"
                    : null;
            }
        }
    }

    private static string NewTag(SeededRandom random) => $"{random.NextBits():x8}-0000-4000-8000-{random.NextBits():x12}";

    private IEnumerable<string> Schema()
    {
        yield return $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {Replication.Three}";
        yield return "CREATE TABLE IF NOT EXISTS sim.notes (note int, tag uuid, number int, is_current boolean, PRIMARY KEY (note, tag)) "
            + $"WITH read_repair = '{(RepairsOnRead ? "BLOCKING" : "NONE")}'{(IsAddWins ? " AND conflicts = 'add_wins'" : "")}";
        if (IsIndexed)
        {
            yield return "CREATE INDEX IF NOT EXISTS ON sim.notes (is_current)";
        }
    }

    private string Using(int number) => IsAddWins ? "" : $"USING TIMESTAMP {number + 1}";

    private string Inserting(string tag, int number) =>
        $"INSERT INTO sim.notes (note, tag, number, is_current) VALUES (1, {tag}, {number}, true) {Using(number)}";

    /// <summary>
    /// Returns the statement that retires a version by deleting it. Where reads filter by <c>is_current</c>, every second version
    /// is instead updated so that it fails the filter.
    /// </summary>
    private string Retiring(string tag, int number) => !IsAddWins && Restriction == Filtered.Restriction && number % 2 == 0
        ? $"UPDATE sim.notes {Using(number)} SET is_current = false WHERE note = 1 AND tag = {tag}"
        : $"DELETE FROM sim.notes {Using(number)} WHERE note = 1 AND tag = {tag}";
}
