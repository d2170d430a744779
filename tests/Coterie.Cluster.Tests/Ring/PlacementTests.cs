using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests replica placement on rings small enough to check by hand. Nodes are identified by number.</summary>
public sealed class PlacementTests
{
    private static readonly NodeInfo[] FourNodes =
        [TestNodes.Node(1, tokens: 100), TestNodes.Node(2, tokens: 200), TestNodes.Node(3, tokens: 300), TestNodes.Node(4, tokens: 400)];

    [Theory]
    [InlineData(long.MinValue + 1, "1 2 3")]
    [InlineData(0, "1 2 3")]
    [InlineData(100, "1 2 3")]
    [InlineData(101, "2 3 4")]
    [InlineData(200, "2 3 4")]
    [InlineData(201, "3 4 1")]
    [InlineData(350, "4 1 2")]
    [InlineData(400, "4 1 2")]
    [InlineData(401, "1 2 3")]
    [InlineData(long.MaxValue, "1 2 3")]
    public void Replicas_start_at_the_first_token_at_or_after_the_key_and_follow_the_ring(long token, string expected) =>
        Assert.Equal(expected, Replicas(FourNodes, new SimpleStrategy(3), token));

    [Fact]
    public void Further_tokens_of_an_already_chosen_node_are_skipped()
    {
        NodeInfo[] nodes = [TestNodes.Node(1, tokens: [10, 20, 40]), TestNodes.Node(2, tokens: [30, 60]), TestNodes.Node(3, tokens: [50])];

        Assert.Equal("1 2 3", Replicas(nodes, new SimpleStrategy(3), 5));
        Assert.Equal("1 2", Replicas(nodes, new SimpleStrategy(2), 15));
        Assert.Equal("2 1 3", Replicas(nodes, new SimpleStrategy(3), 25));
        Assert.Equal("3 2 1", Replicas(nodes, new SimpleStrategy(3), 45));
    }

    [Fact]
    public void More_copies_than_nodes_gives_every_node_one() =>
        Assert.Equal("3 4 1 2", Replicas(FourNodes, new SimpleStrategy(7), 250));

    [Fact]
    public void Each_data_centre_gets_its_replication_factor_in_ring_order()
    {
        NodeInfo[] nodes =
        [
            TestNodes.Node(1, "east", tokens: 10), TestNodes.Node(2, "west", tokens: 20), TestNodes.Node(3, "east", tokens: 30),
            TestNodes.Node(4, "west", tokens: 40), TestNodes.Node(5, "east", tokens: 50), TestNodes.Node(6, "other", tokens: 15),
        ];
        var strategy = TestStrategies.Topology(("east", 2), ("west", 1));

        Assert.Equal("1 2 3", Replicas(nodes, strategy, 5));
        Assert.Equal("2 3 5", Replicas(nodes, strategy, 15));
        Assert.Equal("4 5 1", Replicas(nodes, strategy, 35));
        Assert.Equal("5 1 2", Replicas(nodes, strategy, 45));
    }

    [Fact]
    public void An_already_used_rack_is_skipped_if_there_are_as_many_racks_as_replicas()
    {
        NodeInfo[] nodes =
        [
            TestNodes.Node(1, rack: "a", tokens: 10), TestNodes.Node(2, rack: "a", tokens: 20), TestNodes.Node(3, rack: "b", tokens: 30),
            TestNodes.Node(4, rack: "b", tokens: 40), TestNodes.Node(5, rack: "c", tokens: 50),
        ];

        Assert.Equal("1 3 5", Replicas(nodes, TestStrategies.Topology(("dc1", 3)), 5));
        Assert.Equal("2 3 5", Replicas(nodes, TestStrategies.Topology(("dc1", 3)), 15));
        Assert.Equal("2 3", Replicas(nodes, TestStrategies.Topology(("dc1", 2)), 15));
        Assert.Equal("5 1 3", Replicas(nodes, TestStrategies.Topology(("dc1", 3)), 45));
    }

    [Fact]
    public void With_too_few_racks_as_many_repeats_are_taken_as_racks_are_missing()
    {
        NodeInfo[] nodes =
        [
            TestNodes.Node(1, rack: "a", tokens: 10), TestNodes.Node(2, rack: "a", tokens: 20), TestNodes.Node(3, rack: "a", tokens: 30),
            TestNodes.Node(4, rack: "b", tokens: 40),
        ];

        // With three replicas on two racks, one rack holds two. Rack a's second node is used but not its third, so that rack b gets a replica.
        Assert.Equal("1 2 4", Replicas(nodes, TestStrategies.Topology(("dc1", 3)), 5));
        Assert.Equal("3 4 1", Replicas(nodes, TestStrategies.Topology(("dc1", 3)), 25));
        Assert.Equal("1 4", Replicas(nodes, TestStrategies.Topology(("dc1", 2)), 5));
        Assert.Equal("1 2 3 4", Replicas(nodes, TestStrategies.Topology(("dc1", 4)), 5));
    }

    [Fact]
    public void A_data_centre_without_nodes_or_without_copies_gets_nothing() =>
        Assert.Equal("3 4", Replicas(FourNodes, TestStrategies.Topology(("dc1", 2), ("gone", 3), ("none", 0)), 250));

    /// <param name="machines">A letter for each node in ring order.</param>
    /// <param name="racks">Likewise; empty for SimpleStrategy.</param>
    [Theory]
    [InlineData("aabbcc", "", 3, "1 3 5")]
    [InlineData("aaabbb", "", 3, "1 4 2")]
    [InlineData("aaaabbc", "", 5, "1 5 7 2 6")]
    [InlineData("aaa", "", 5, "1 2 3")]
    [InlineData("aabbcc", "xxxxxx", 3, "1 3 5")]
    [InlineData("aabbcc", "xxxxyy", 3, "1 3 5")]
    [InlineData("aabbccdd", "xxxxyyzz", 3, "1 5 7")]
    [InlineData("aabc", "xyxx", 3, "1 3 4")]
    public void A_machine_gets_another_copy_only_when_all_have_as_many(string machines, string racks, int factor, string expected)
    {
        var nodes = machines.Select((machine, i) => TestNodes.Node(i + 1, "dc1", $"r{racks.ElementAtOrDefault(i)}", 100 * (i + 1)) with
        {
            Machine = TestNodes.Id(machines.IndexOf(machine, StringComparison.Ordinal) + 1),
        });
        ReplicationStrategy strategy = racks.Length == 0 ? new SimpleStrategy(factor) : TestStrategies.Topology(("dc1", factor));

        Assert.Equal(expected, Replicas([.. nodes], strategy, 5));
    }

    [Fact]
    public void A_substitute_for_an_absent_node_is_not_on_a_machine_that_has_a_copy()
    {
        // Node 1 leaves, and its heir, node 4, is absent. Node 2 joins and is the first substitute, but shares the machine of node 3.
        NodeInfo[] nodes =
        [
            TestNodes.Node(1, tokens: 100), TestNodes.Node(2) with { Machine = TestNodes.Id(3), Tokens = [] },
            TestNodes.Node(3, tokens: 400), TestNodes.Node(4, tokens: 500), TestNodes.Node(5, tokens: 600),
        ];
        var staying = nodes[1..].ToImmutableSortedDictionary(static node => node.Id, static node => node.Tokens)
            .SetItem(TestNodes.Id(2), [new Token(300)]);
        var metadata = ClusterMetadata.Empty with
        {
            Nodes = nodes.ToImmutableSortedDictionary(static node => node.Id, static node => node),
            Ring = RingState.AtRest with
            {
                Change = new RingChange(RingStep.Filling, staying, [], RingState.AtRest.Racks) { Absent = [TestNodes.Id(4)] },
            },
        };

        var detours = PlacedRange.AllOf(metadata, new KeyspaceSchema("k", new SimpleStrategy(2))).Where(static one => one.Later is not null);

        Assert.NotEmpty(detours);
        Assert.All(detours, static range => Assert.Distinct(range.ToCome!.Select(static node => node.Machine)));
    }

    private static string Replicas(NodeInfo[] nodes, ReplicationStrategy strategy, long token) =>
        string.Join(' ', ReplicaMap.Create(nodes, strategy, "dc1").Lookup(new Token(token)).Nodes.Select(NumberOf));

    private static int NumberOf(NodeId id) => Enumerable.Range(1, 100).Single(number => TestNodes.Id(number) == id);
}
