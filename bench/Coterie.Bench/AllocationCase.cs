using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Testing;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>Checks the bytes allocated per operation, from the client's socket to the disks of three nodes and back. Divides this process's total allocations
/// under load by the number of operations. The load generator itself allocates almost nothing.</summary>
internal static class AllocationCase
{
    private const int BytesAim = 2 * 1024;

    /// <summary>Single runs have measured 1,976 to 2,057 bytes. One more async state machine on a read's path adds about 300.</summary>
    private const int ReadBytesBound = 2_200;

    /// <summary>Single runs have measured 1,159 to 1,366 bytes.</summary>
    private const int WriteBytesBound = 1_600;
    private const int Runs = 5;
    private const int IdleRate = 10;
    private const int Rows = 20_000;

    public static async Task RunAsync()
    {
        await using var cluster = await CoterieCluster.StartAsync();
        var write = await PrepareAsync(cluster, "INSERT INTO k.t (id, value) VALUES (?, ?)");
        var read = await PrepareAsync(cluster, "SELECT value FROM k.t WHERE id = ?");
        var fill = Load(cluster, LoadWorkload.Write, write, read);
        CheckClean(new LoadLoop(fill).Fill(CancellationToken.None));
        Verdict.AtMost("bytes allocated for a write", Measure(fill), WriteBytesBound);
        Verdict.AtMost("bytes allocated for a read", Measure(fill with { Workload = LoadWorkload.Read }), ReadBytesBound, BytesAim);
    }

    /// <summary>Returns the median of the bytes allocated per operation in several runs.</summary>
    private static double Measure(LoadOptions load)
    {
        // Warm-up run for one-time allocations: pools, compiled methods, state machines.
        Run(load);
        return Figures.Median(Enumerable.Range(0, Runs).Select(_ => MeasureOnce(load)));
    }

    /// <summary>Subtracts a run that sends almost nothing, since timers and new connections allocate the same at any rate.</summary>
    private static double MeasureOnce(LoadOptions load)
    {
        var (idle, busy) = (Run(load with { Rate = IdleRate }), Run(load));
        Console.WriteLine($"{busy.Bytes:N0} bytes for {busy.Operations:N0} operations, and {idle.Bytes:N0} for {idle.Operations:N0}");
        return (double)(busy.Bytes - idle.Bytes) / (busy.Operations - idle.Operations);
    }

    private static (long Bytes, long Operations) Run(LoadOptions load)
    {
        var before = GC.GetTotalAllocatedBytes(precise: true);
        var report = new LoadLoop(load).Run(CancellationToken.None);
        var allocated = GC.GetTotalAllocatedBytes(precise: true) - before;
        CheckClean(report);
        return (allocated, report.Operations);
    }

    private static void CheckClean(LoadReport report)
    {
        if (report.Errors.Count > 0 || report.Operations == 0)
        {
            throw new InvalidOperationException($"{report.Operations} operations, and these errors: {string.Join(", ", report.Errors)}");
        }
    }

    private static async Task<ReadOnlyMemory<byte>> PrepareAsync(CoterieCluster cluster, string statement)
    {
        ReadOnlyMemory<byte> id = default;
        foreach (var server in cluster.ContactPoints)
        {
            await using var client = await NodeClient.ConnectAsync(server, CancellationToken.None);
            foreach (var schema in new[]
            {
                "CREATE KEYSPACE IF NOT EXISTS k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                "CREATE TABLE IF NOT EXISTS k.t (id bigint PRIMARY KEY, value blob)",
            })
            {
                await client.QueryAsync(schema, ConsistencyLevel.Quorum, CancellationToken.None);
            }

            id = await client.PrepareAsync(statement, CancellationToken.None);
        }

        return id;
    }

    private static LoadOptions Load(CoterieCluster cluster, LoadWorkload workload, ReadOnlyMemory<byte> write, ReadOnlyMemory<byte> read) => new()
    {
        Workload = workload,
        Consistency = ConsistencyLevel.Quorum,
        Servers = cluster.ContactPoints,
        Connections = 6,
        InFlight = 32,
        Rate = null,
        Warmup = TimeSpan.Zero,
        Duration = TimeSpan.FromSeconds(2),
        ValueBytes = 100,
        Rows = Rows,
        WriteId = write,
        ReadId = read,
    };
}
