using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

public sealed class InterruptedSplitTests
{
    /// <summary>The leader finds the split in the metadata when it starts, and no later change of the metadata announces it.</summary>
    [Fact]
    [Quick]
    public void A_split_is_carried_out_by_a_leader_that_has_restarted_since() => Script.Run(new(), static script =>
    {
        var cluster = script.Cluster;
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {new Replication(1)} AND consistency = 'global'",
            "CREATE TABLE k.t (p int PRIMARY KEY)");
        script.Must([.. Enumerable.Range(0, 20).Select(static row => $"INSERT INTO k.t (p) VALUES ({row})")]);
        cluster.Join();
        cluster.AwaitServing(Script.Limit);
        script.Wait(10);

        var leader = cluster.Nodes[2];
        var group = leader.Node!.Groups.First(static one => one.Group.Ranges.Length > 1).Group;
        leader.Kill();
        Assert.True(SimulatedCluster.TryChange(cluster.Nodes[0], new DivideGroup(group.Id, [group.Ranges[0].End])));
        script.Await(() => cluster.Newest.Ring.Leaders!.IsDividing(group.Id));
        leader.Start();

        script.Await(() => !cluster.Newest.Ring.Leaders!.IsDividing(group.Id));
        Assert.Equal([20], script.Longs("SELECT count(*) FROM k.t"));
    });

    /// <summary>With one member down and one without its disk, the split cannot finish, so the rows stay with the parent.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_lost_its_disk_answers_no_read_of_the_new_part(bool isByKey) => Script.Run(new() { Nodes = 4 }, script =>
    {
        var cluster = script.Cluster;
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = 'global'",
            "CREATE TABLE k.t (p bigint PRIMARY KEY)");
        script.Must([.. Enumerable.Range(0, 20).Select(static key => $"INSERT INTO k.t (p) VALUES ({key})")]);
        cluster.Join();
        cluster.AwaitServing(Script.Limit);
        script.Wait(20);
        var emptied = cluster.Nodes[0];
        var rows = script.Longs("SELECT p FROM k.t").Zip(script.Longs("SELECT token(p) FROM k.t"));
        var (group, (key, token)) = (
            from member in emptied.Node!.Groups
            from row in rows
            where member.Group.Ranges.Any(range => range.Start.Value < row.Second && row.Second <= range.End.Value)
            select (member.Group, row)).First();
        var others = cluster.Nodes.Skip(1).Where(node => group.Nodes.Contains(node.Node!.Id)).ToList();

        others[0].Kill();
        emptied.LoseStore();
        Assert.True(SimulatedCluster.TryChange(others[1], new DivideGroup(group.Id, [new(token - 1)])));
        script.Await(() => cluster.Newest.Ring.Leaders!.IsDividing(group.Id));
        emptied.Start();
        script.Await(() => emptied.IsServing);
        others[1].Kill();

        var where = isByKey ? $"p = {key}" : $"token(p) > {token - 1} AND token(p) <= {token}";
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce($"SELECT p FROM k.t WHERE {where}", node: 0, RegisterWorkloadOptions.One).Outcome);
    });
}
