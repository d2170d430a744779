using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

/// <summary>Follows the range of token 100 through a ring change with absent nodes. Node n has the token 100 × n.</summary>
public sealed class AbsentReplicasTests
{
    [Theory]
    [InlineData(5, 5, "4", "1 2 3 5 > 1 2 3 4 5 Filling")]
    [InlineData(5, 5, "45", "1 2 3 > 1 2 3 4 5 Filling")]
    [InlineData(6, 5, "4", "1 2 3 5 6 > 1 2 3 4 5 Filling")]
    [InlineData(5, 5, "3", "1 2 3 4 5")]
    [InlineData(5, 5, "234", "1 2 3 > 1 2 3 4 5 Filling")]
    public void Three_copies_grow_on_the_nodes_that_are_reachable(int nodes, int copies, string absent, string after) =>
        Assert.Equal(after, FirstRange(Finished(Begun(Formed(nodes, new SimpleStrategy(3)), Copies(copies)), absent)));

    [Fact]
    public void The_absent_node_gets_its_copy_in_a_later_ring_change()
    {
        var interim = Finished(Begun(Formed(6, new SimpleStrategy(3)), Copies(5)), "4");

        Assert.Equal(FirstRange(interim), FirstRange(Finished(Begun(interim), "4")));
        Assert.Equal("1 2 3 4 5", FirstRange(Finished(Begun(interim), "")));
    }

    [Fact]
    public void A_node_leaves_while_the_copies_grow_and_no_substitute_is_left()
    {
        var begun = Begun(Formed(6, new SimpleStrategy(3)), Copies(5), new RemoveNode(Id(3), IsGone: false));

        Assert.Equal("1 2 5 6 > 1 2 4 5 6 Filling", FirstRange(Finished(begun, "4")));
        Assert.Equal("1 2 3 > 1 2 4 5 6 Filling", FirstRange(Finished(begun, "456")));
    }

    /// <summary>Nodes 4 to 6 are in the second data centre.</summary>
    [Theory]
    [InlineData(3, 1, 3, 3, "4", "1 2 3 4 > 1 2 3 4 5 6 Filling")]
    [InlineData(3, 1, 3, 3, "1", "1 2 3 4 5 6")]
    [InlineData(1, 3, 3, 1, "4", "1 4 5 6 > 1 2 3 4 Filling")]
    [InlineData(3, 3, 3, 0, "1", "1 2 3 4 5 6 > 1 2 3 Filling")]
    [InlineData(3, 0, 3, 3, "1", "1 2 3 4 5 6")]
    [InlineData(3, 0, 3, 3, "4", "1 2 3 5 6 > 1 2 3 4 5 6 Filling")]
    [InlineData(3, 0, 3, 3, "45", "1 2 3 > 1 2 3 4 5 6 Filling")]
    public void Each_data_centre_counts_on_its_own(int first, int second, int firstAfter, int secondAfter, string absent, string after)
    {
        var alter = new AlterKeyspace("shop", false, Topology(firstAfter, secondAfter), null, null);

        Assert.Equal(after, FirstRange(Finished(Begun(Formed(6, Topology(first, second), inFirst: 3), alter), absent)));
    }

    [Fact]
    public void A_data_centre_keeps_its_last_copy_although_another_gains_some()
    {
        var alter = new AlterKeyspace("shop", false, Topology(3, 1), null, null);
        var begun = Begun(Formed(5, Topology(1, 1), inFirst: 3), alter, new RemoveNode(Id(4), IsGone: false));

        Assert.Equal("1 4 > 1 2 3 5 Filling", FirstRange(Finished(begun, "5")));
    }

    /// <summary>Node 4 leaves the second data centre, and its successor, node 5, is absent. The first has copies to spare.</summary>
    [Theory]
    [InlineData(6, "1 6 > 1 5 Filling")]
    [InlineData(5, "1 2 3 4 > 1 5 Filling")]
    public void Only_a_node_of_the_same_data_centre_stands_in(int nodes, string after)
    {
        var alter = new AlterKeyspace("shop", false, Topology(1, 1), null, null);
        var begun = Begun(Formed(nodes, Topology(3, 1), inFirst: 3), alter, new RemoveNode(Id(4), IsGone: false));

        Assert.Equal(after, FirstRange(Finished(begun, "5")));
    }

    [Fact]
    public void Copies_are_not_given_up_in_one_data_centre_before_another_has_as_many_more()
    {
        var alter = new AlterKeyspace("shop", false, Topology(1, 3), null, null);
        var begun = Begun(Formed(6, Topology(3, 1), inFirst: 3), alter, new RemoveNode(Id(3), IsGone: false));

        Assert.Equal("1 2 3 4 > 1 4 5 6 Filling", FirstRange(Finished(begun, "6")));
    }

    /// <summary>A log that 0.12.0 has written must give the ring that it gave there.</summary>
    [Theory]
    [InlineData("45", "1 2 3 4 5")]
    [InlineData("234", "1 2 3 > 1 2 3 4 5 Filling")]
    [InlineData("345", "1 2 3 > 1 2 3 4 5 Filling")]
    public void Below_level_12_an_absent_node_can_become_a_replica(string absent, string after) =>
        Assert.Equal(after, FirstRange(Finished(Begun(Formed(5, new SimpleStrategy(3), level: 11), Copies(5)), absent)));

    [Fact]
    public void Raising_the_level_to_12_cancels_only_a_ring_change_that_names_absent_nodes()
    {
        var begun = Begun(Formed(5, new SimpleStrategy(3), level: 11), Copies(5));
        var raise = new RaiseFormatLevel(new FormatLevel(12));

        Assert.Equal("1 2 3 > 1 2 3 4 5 Filling", FirstRange(TestSchema.After(begun, raise)));
        Assert.Equal("1 2 3", FirstRange(TestSchema.After(begun, Without(begun, 4), raise)));
    }

    private static NetworkTopologyStrategy Topology(int first, int second) => new(
        new[] { KeyValuePair.Create("dc1", first), KeyValuePair.Create("dc2", second) }
            .Where(static pair => pair.Value > 0).ToImmutableSortedDictionary(StringComparer.Ordinal));

    private static ClusterMetadata Formed(
        int nodes, ReplicationStrategy replication, int inFirst = 9, ushort level = 12) => TestSchema.After(
        ClusterMetadata.Empty,
        new FormCluster(
            TestSchema.Bootstrap.ClusterId,
            "test",
            [.. Enumerable.Range(1, nodes).Select(n => Node(n, 100 * n) with { Datacenter = n <= inFirst ? "dc1" : "dc2" })])
        {
            FormatLevel = new(level),
        },
        new CreateKeyspace(TestSchema.Keyspace("shop") with { Replication = replication }, false),
        new CreateTable(TestSchema.Table("shop", "carts"), false));

    private static ClusterMetadata Begun(ClusterMetadata metadata, params MetadataChange[] changes)
    {
        var asked = TestSchema.After(metadata, changes);
        var staying = Enumerable.Range(1, asked.Nodes.Count).Where(n => !asked.Ring.Leaving.Contains(Id(n)));
        return TestSchema.After(asked, Begin(asked, [.. staying.Select(static n => (n, 100L * n))]));
    }

    /// <param name="absent">The digits of the absent nodes.</param>
    private static ClusterMetadata Finished(ClusterMetadata begun, string absent)
    {
        var held = absent.Aggregate(begun, static (metadata, node) => TestSchema.After(metadata, Without(metadata, node - '0')));
        return Step(Step(held, RingMove.Join), RingMove.Finish);
    }

    private static string FirstRange(ClusterMetadata metadata) => Keepers(metadata)[0];
}
