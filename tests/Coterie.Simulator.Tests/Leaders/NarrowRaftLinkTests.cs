using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Raft groups on links where one message or page takes seconds to arrive.</summary>
public sealed class NarrowRaftLinkTests
{
    private const int Rows = 60;
    private const int RowBytes = 10_000;

    [Fact]
    public void A_member_catches_up_from_the_log() => Script.Run(new(), static script => MustCatchUp(script, bytesPerSecond: 200_000));

    [Fact]
    public void A_member_fetches_its_rows() => Script.Run(
        new() { Configure = static node => node with { Groups = node.Groups with { LogBytesMax = RowBytes } } },
        static script => MustCatchUp(script, bytesPerSecond: 80_000));

    [Fact]
    public void One_large_write_does_not_stop_the_group() => Script.Run(new(), static script =>
    {
        CreateTable(script);
        script.Must(Insert(0, RowBytes));
        var leader = script.Cluster.Nodes.ToList().FindIndex(static node => node.Node!.Groups[0].Role == Raft.RaftRole.Leader);
        script.Cluster.Simulation.Network.LinkRate = 200_000;

        script.AskOnce(Insert(1, Rows * RowBytes), leader);

        script.Must(Insert(2, 1));
        script.Await(() => script.Cluster.Nodes.All(node => HasCaughtUp(script, node)));
    });

    private static void MustCatchUp(Script script, int bytesPerSecond)
    {
        CreateTable(script);
        var late = script.Cluster.Nodes[^1];
        late.Kill();
        script.Must([.. Enumerable.Range(0, Rows).Select(static row => Insert(row, RowBytes))]);
        script.Cluster.Simulation.Network.LinkRate = bytesPerSecond;

        late.Start();

        script.Await(() => HasCaughtUp(script, late));
    }

    private static void CreateTable(Script script) => script.Must(
        $"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = 'global'",
        "CREATE TABLE k.t (p int PRIMARY KEY, v text)");

    private static string Insert(int row, int bytes) => $"INSERT INTO k.t (p, v) VALUES ({row}, '{new string('v', bytes)}')";

    private static bool HasCaughtUp(Script script, SimulatedNode node) => node.Node?.Groups is [{ IsClosed: false } own]
        && own.Applied >= script.Cluster.Nodes.Max(static other => other.Node!.Groups[0].Committed);
}
