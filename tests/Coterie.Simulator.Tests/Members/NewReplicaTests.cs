using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Members;

/// <summary>New replicas go down after they have built their copies, while the replication factor rises from three to five.</summary>
public sealed class NewReplicaTests
{
    /// <summary>Without hints, and with a pause before each step in which the script can act.</summary>
    private static readonly SimulatedClusterOptions Five = new()
    {
        Nodes = 5,
        HintWindow = TimeSpan.Zero,
        Configure = static options => Hurried.Members(options with { Ring = options.Ring with { StepMin = TimeSpan.FromSeconds(5) } }),
    };

    [Theory]
    [InlineData(11, "earlier")]
    [InlineData(12, "earlier")]
    [InlineData(12, "later")]
    public void A_read_at_ONE_sees_a_write_at_ALL_that_they_missed(ushort level, string table) =>
        Script.Run(Five with { Program = new(level) }, script =>
        {
            var (old, added) = FillFiveCopies(script);
            added.ForEach(static node => node.Kill());
            script.Must(new CqlRequest("CREATE TABLE k.later (p bigint PRIMARY KEY, v bigint)", Quorum), old[0].Number - 1);
            script.Must(new CqlRequest($"INSERT INTO k.{table} (p, v) VALUES (0, 7)", All), old[0].Number - 1);
            script.Wait(30);

            foreach (var node in added)
            {
                node.Start();
                script.Await(() => node.IsServing);
                Assert.Equal([7L], script.Longs($"SELECT v FROM k.{table} WHERE p = 0", One, node.Number - 1));
            }

            script.Await(() => script.Cluster.Nodes.All(static node => node.IsAtRest));
            Assert.Equal(5, Replicas(old[0]));
        });

    [Fact]
    public void The_other_new_replica_serves_meanwhile_and_the_absent_one_follows() => Script.Run(Five, static script =>
    {
        var (old, added) = FillFiveCopies(script);
        added[0].Kill();
        script.Await(() => Replicas(old[0]) == 4 && old[0].LastMetadata.Ring.Change is null);
        script.Must(new CqlRequest("INSERT INTO k.earlier (p, v) VALUES (0, 7)", All), old[0].Number - 1);

        added[0].Start();
        script.Await(() => script.Cluster.Nodes.All(static node => node.IsAtRest));

        Assert.Equal(5, Replicas(old[0]));
        Assert.Null(script.Cluster.Divergence("k"));
    });

    private static int Replicas(SimulatedNode node) => node.Node!.Maps!.For("k")!.Lookup(ZeroKey.Token).Present;

    /// <summary>Returns the current and the new replicas of key 0, once all copies are built and before the joint step.</summary>
    private static (List<SimulatedNode> Old, List<SimulatedNode> Added) FillFiveCopies(Script script)
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.earlier (p bigint PRIMARY KEY, v bigint)");
        var old = ZeroKey.ReplicasIn("k", script.Cluster);
        script.Must($"ALTER KEYSPACE k WITH replication = {new Replication(5)}");
        script.Await(() => script.Cluster.Nodes.All(static node => node.LastMetadata.Ring.Change is not null && node.IsWhole));
        script.Wait(0.5);
        Assert.Equal(RingStep.Filling, script.Cluster.Newest.Ring.Change?.Step);
        return (old, [.. script.Cluster.Nodes.Except(old)]);
    }
}
