using Coterie.Raft;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>A member fetches its rows one by one, which takes much longer than the log lasts under the steady writes.</summary>
public sealed class SlowFetchTests
{
    private const int Rows = 200;
    private const int LogBytes = 500;

    [Fact]
    public void A_member_catches_up_while_the_writes_go_on() => Script.Run(Options(heldBytesMax: 1 << 20), static script =>
    {
        var late = ReturnAfterWrites(script);

        Assert.Contains(Enumerable.Range(0, 1_000), _ => HasCaughtUpAfterWrite(script, late));
        script.Wait(1);
        Assert.InRange(LeaderLogBytes(script), 0, LogBytes);
    });

    [Fact]
    public void The_log_that_is_kept_for_a_member_has_a_limit() => Script.Run(Options(heldBytesMax: LogBytes), static script =>
    {
        var late = ReturnAfterWrites(script);
        for (var write = 0; write < 100; write++)
        {
            Assert.False(HasCaughtUpAfterWrite(script, late));
            Assert.InRange(LeaderLogBytes(script), 0, 4 * LogBytes);
        }

        script.Await(() => HasCaughtUp(script, late));
    });

    [Fact]
    public void No_log_is_kept_for_a_member_that_dies_during_its_fetch() => Script.Run(Options(heldBytesMax: 1 << 20), static script =>
    {
        var late = ReturnAfterWrites(script);
        late.Kill();
        Write(script, Rows);
        script.Wait(5);

        Assert.InRange(LeaderLogBytes(script), 0, LogBytes);
    });

    private static SimulatedClusterOptions Options(long heldBytesMax) => new()
    {
        Configure = node => node with
        {
            Steps = node.Steps with { CopiedBytes = 1 },
            Groups = node.Groups with { LogBytesMax = LogBytes, HeldLogBytesMax = heldBytesMax },
        },
    };

    /// <returns>The node that has missed the writes, once it has begun to fetch.</returns>
    private static SimulatedNode ReturnAfterWrites(Script script)
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = 'global'",
            "CREATE TABLE k.t (p int PRIMARY KEY, v int)");
        var late = script.Cluster.Nodes[^1];
        late.Kill();
        Write(script, Rows);
        late.Start();
        script.Await(() => late.Node?.Groups is [{ IsClosed: true }]);
        return late;
    }

    private static void Write(Script script, int rows) =>
        script.Must([.. Enumerable.Range(0, rows).Select(static row => $"INSERT INTO k.t (p, v) VALUES ({row}, 1)")]);

    private static bool HasCaughtUpAfterWrite(Script script, SimulatedNode late)
    {
        Write(script, 1);
        script.Wait(0.02);
        return HasCaughtUp(script, late);
    }

    private static bool HasCaughtUp(Script script, SimulatedNode late) =>
        late.Node!.Groups is [{ IsClosed: false } own] && own.Applied >= script.Cluster.Nodes[0].Node!.Groups[0].Committed;

    private static long LeaderLogBytes(Script script) =>
        script.Cluster.Nodes.SelectMany(static node => node.Node?.Groups ?? []).Single(static one => one.Role == RaftRole.Leader).LogBytes;
}
