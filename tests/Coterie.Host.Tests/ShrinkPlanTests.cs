using System.Collections.Immutable;
using System.Net;
using Coterie.Host.Admin;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Host.Tests;

public sealed class ShrinkPlanTests
{
    private static readonly ClusterMetadata Five = Cluster("db-0.a", "db-1.a", "db-2.a", "db-3.a", "db-4.a");

    [Fact]
    public void Only_higher_numbers_of_the_same_series_leave()
    {
        var mixed = Cluster("db-7-0.a", "db-7-2.a", "db-7-3.a", "db-7-10.a", "db-7-4.b", "db-8-4.a", "db.a");
        Assert.Equal([Leave(3), Leave(2)], Plan(mixed, 3).Changes);
    }

    [Fact]
    public void No_node_leaves_if_the_last_one_could_not() => AssertRefused("Keyspace 'shop' keeps 3 replicas", Plan(Five, 2));

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void No_node_leaves_while_one_is_down(int down) => AssertRefused($"Start or remove db-{down}.a:7000", Plan(Five, 3, down));

    [Fact]
    public void A_member_without_a_number_names_no_series() => AssertRefused("has no numbered name", Plan(Cluster("db.a", "db-1.a"), 1));

    [Theory]
    [InlineData(5)]
    [InlineData(7)]
    public void A_node_may_be_down_if_none_has_to_leave(int count) => Assert.True(Plan(Five, count, down: 4) is ([], null));

    [Fact]
    public void A_removed_node_is_not_waited_for() =>
        Assert.Equal([Leave(3)], Plan(After(Five, new RemoveNode(Id(4), IsGone: true)), 3, down: 4).Changes);

    [Fact]
    public void A_node_that_is_down_and_never_finished_joining_is_not_waited_for()
    {
        var joined = After(Five, new AddNode(Member("db-5.a", 5) with { Tokens = [] }));
        Assert.Equal([new RemoveNode(Id(5), IsGone: true)], Plan(joined, 5, down: 5).Changes);
        Assert.Equal([Leave(5)], Plan(joined, 5).Changes);
    }

    [Fact]
    public void An_unfinished_shrink_can_be_repeated_or_taken_back()
    {
        var begun = Plan(Five, 3).Changes.Aggregate(Five, After);
        Assert.Equal([Leave(4), Leave(3)], Plan(begun, 3).Changes);
        Assert.Equal([new KeepNode(Id(3)), Leave(4)], Plan(begun, 4).Changes);
    }

    private static void AssertRefused(string reason, ShrinkPlan plan)
    {
        Assert.Contains(reason, plan.Refusal, StringComparison.Ordinal);
        Assert.Empty(plan.Changes);
    }

    private static ShrinkPlan Plan(ClusterMetadata metadata, int count, int down = -1) =>
        ShrinkPlan.Of(metadata, metadata.Nodes[Id(0)], count, node => node != Id(down));

    private static RemoveNode Leave(int index) => new(Id(index), IsGone: false);

    private static NodeId Id(int index) => new(new Guid(index + 1, 0, 0, new byte[8]));

    private static ClusterMetadata After(ClusterMetadata metadata, MetadataChange change) =>
        MetadataTransition.Apply(metadata, change).Metadata;

    private static ClusterMetadata Cluster(params string[] hosts)
    {
        var nodes = hosts.Select(Member).ToImmutableSortedDictionary(static node => node.Id, static node => node);
        var formed = ClusterMetadata.Empty with { FormatLevel = new FormatLevel(10), Nodes = nodes };
        return After(formed, new CreateKeyspace(new KeyspaceSchema("shop", new SimpleStrategy(3)), IfNotExists: false));
    }

    private static NodeInfo Member(string host, int index)
    {
        var address = new IPEndPoint(IPAddress.Loopback, 7000 + index);
        return new NodeInfo(Id(index), address, address, address, "dc1", "rack1", [new(index)]) { Name = new MemberName(host, 7000) };
    }
}
