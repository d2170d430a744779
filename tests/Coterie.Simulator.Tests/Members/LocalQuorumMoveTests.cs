using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Members;

/// <summary>
/// A range moves while a write at LOCAL_QUORUM is on a majority of the replicas in <c>dc2</c>, but on no majority of all replicas. A read
/// at that level may be refused afterwards, but must not miss the write.
/// </summary>
public sealed class LocalQuorumMoveTests
{
    private const string Select = "SELECT v FROM k.t WHERE p = 0";

    private static readonly SimulatedClusterOptions Six =
        new() { Nodes = 6, Datacenters = 2, HintWindow = TimeSpan.Zero, Configure = Hurried.Members };

    [Fact]
    public void One_holder_of_the_write_is_replaced_while_the_other_is_down() => Script.Run(Six, static script =>
    {
        var local = Create(script, Copies(3, 3));
        var (lagging, holder, lost) = (local[0], local[1], local[2]);
        WriteOnlyTo(script, holder, lost);

        script.Cluster.GiveUp(lost, isReplaced: true, noticedAfter: TimeSpan.FromSeconds(10), comesBackAfter: TimeSpan.FromDays(1));

        ExpectTheWrite(script, reader: lagging, down: holder);
    });

    [Fact]
    public void The_number_of_copies_rises_while_the_only_holder_is_down() => Script.Run(Six, static script =>
    {
        var holder = Create(script, Copies(3, 1))[0];
        WriteOnlyTo(script, holder);

        script.Must($"ALTER KEYSPACE k WITH replication = {Copies(3, 3)}");

        ExpectTheWrite(script, reader: script.Cluster.Nodes.First(node => node.Datacenter == "dc2" && node != holder), down: holder);
    });

    [Fact]
    public void Copies_move_to_the_other_data_centre_while_the_remaining_replica_is_down() => Script.Run(Six, static script =>
    {
        var local = Create(script, Copies(1, 3));
        var (remaining, holder) = (local[0], local[1]);
        remaining.Kill();
        Write(script, holder);

        script.Must($"ALTER KEYSPACE k WITH replication = {Copies(3, 1)}");

        ExpectTheWrite(script, reader: holder, down: remaining);
    });

    private static string Copies(int first, int second) => $"{{'class': 'NetworkTopologyStrategy', 'dc1': {first}, 'dc2': {second}}}";

    /// <summary>Returns the replicas of key 0 in <c>dc2</c>, in placement order.</summary>
    private static List<SimulatedNode> Create(Script script, string replication)
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {replication}", "CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint)");
        script.Wait(1);
        return ZeroKey.ReplicasIn("k", script.Cluster).FindAll(static node => node.Datacenter == "dc2");
    }

    private static void Write(Script script, SimulatedNode via) =>
        script.Must(new CqlRequest("INSERT INTO k.t (p, v) VALUES (0, 7)", LocalQuorum), via.Number - 1);

    /// <summary>Writes while only the holders run, and then swaps them for all other nodes.</summary>
    private static void WriteOnlyTo(Script script, params SimulatedNode[] holders)
    {
        var others = script.Cluster.Nodes.Except(holders).ToList();
        others.ForEach(static node => node.Kill());
        Write(script, holders[0]);
        Array.ForEach(holders, static node => node.Kill());
        others.ForEach(static node => node.Start());
        script.Await(() => others.TrueForAll(static node => node.IsServing));
    }

    /// <summary>Gives the move time to finish without the node that is down. Reads before it returns, as it returns, and at rest.</summary>
    private static void ExpectTheWrite(Script script, SimulatedNode reader, SimulatedNode down)
    {
        script.Wait(60);
        ExpectNoStaleRead();
        down.Start();
        script.Await(() => down.IsServing);
        ExpectNoStaleRead();
        script.Await(() => script.Cluster.Nodes.All(static node => node.IsAtRest));
        Assert.Equal([7L], script.Longs(Select, LocalQuorum, script.Cluster.Nodes.ToList().IndexOf(reader)));

        void ExpectNoStaleRead()
        {
            foreach (var node in script.Cluster.Nodes.Where(static node => node is { Datacenter: "dc2", IsServing: true }))
            {
                var answer = script.AskOnce(Select, node.Cql, LocalQuorum);
                Assert.False(answer is { Outcome: CqlOutcome.Ok, Rows: [] }, "a local quorum lacks the write");
            }
        }
    }
}
