using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

public sealed class FewerMembersTests
{
    /// <summary>
    /// The member to remove is chosen before the loss is noticed. A group of two whose one member has lost its disk could never elect a
    /// leader again. Some of the three cases lose the member that was to go anyway.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_member_stays_while_the_others_would_have_no_majority_without_it(int lost) => Script.Run(new(), script =>
    {
        var cluster = script.Cluster;
        var contact = (lost + 1) % 3;
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = 'global'",
            "CREATE TABLE k.t (p int PRIMARY KEY)",
            "INSERT INTO k.t (p) VALUES (1)");
        script.Wait(5);

        script.Must(new CqlRequest($"ALTER KEYSPACE k WITH replication = {new Replication(2)}", RegisterWorkloadOptions.Quorum), contact);
        cluster.Nodes[lost].LoseStore();
        script.Wait(10);
        Assert.Equal([1], script.Longs("SELECT count(*) FROM k.t", node: contact));

        cluster.Nodes[lost].Start();
        cluster.AwaitServing(Script.Limit);
        Assert.Equal([1], script.Longs("SELECT count(*) FROM k.t"));
        Assert.Equal(2, cluster.Nodes.Count(static node => node.Node!.Groups.Count > 0));
    });
}
