using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using static Coterie.Cluster.Tests.Ring.TestNodes;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>
/// Tests what a move needs within each data centre. Nodes 1 to 3 are in the first and 4 to 6 in the second, in the order of placement.
/// </summary>
public sealed class LocalMoveTests
{
    [Theory]
    [InlineData("123", "4")]
    [InlineData("4", "123")]
    [InlineData("124", "")]
    public void A_new_replica_needs_a_majority_of_all_replicas_and_of_those_nearby(string exchanged, string missing) =>
        Assert.Equal(Ids(missing), Moving((3, 1), (3, 3)).Missing(Id(5), Ids(exchanged)));

    [Fact]
    public void A_new_replica_needs_no_majority_in_another_data_centre() =>
        Assert.Empty(Moving((3, 1), (3, 3)).Missing(Id(5), Ids("234")).Concat(Moving((2, 2), (3, 3)).Missing(Id(6), Ids("145"))));

    [Fact]
    public void The_replica_that_remains_where_copies_are_given_up_receives_too() =>
        Assert.Equal(Ids("1234"), Moving((1, 3), (3, 1)).Receiving);

    [Theory]
    [InlineData("4", true)]
    [InlineData("1", false)]
    [InlineData("12", true)]
    public void Absent_nodes_block_the_move_if_they_leave_either_majority_unreachable(string absent, bool isBlocked) =>
        Assert.Equal(isBlocked, Moving((3, 1), (3, 3)).IsBlockedBy([.. Ids(absent)], []));

    private static ImmutableArray<NodeId> Ids(string digits) => [.. digits.Select(static digit => Id(digit - '0'))];

    /// <summary>The group of the first range while the numbers of copies in the two data centres change.</summary>
    private static ReplicaGroup Moving((int First, int Second) before, (int First, int Second) after)
    {
        var nodes = Enumerable.Range(1, 6).Select(static n => Node(n, n <= 3 ? "dc1" : "dc2", tokens: 100 * n))
            .ToImmutableSortedDictionary(static node => node.Id, static node => node);
        var tokens = nodes.ToImmutableSortedDictionary(static pair => pair.Key, static pair => pair.Value.Tokens);
        var change = new RingChange(RingStep.Joint, tokens, ["k"], RingState.AtRest.Racks);
        var metadata = ClusterMetadata.Empty with { Nodes = nodes, Ring = RingState.AtRest with { Change = change } };
        var keyspace = new KeyspaceSchema("k", Copies(before)) { PendingReplication = Copies(after) };
        return ReplicaMap.Create(metadata, keyspace, "dc1").GroupOf(new Token(100))!;

        static ReplicationStrategy Copies((int First, int Second) copies) =>
            TestStrategies.Topology(("dc1", copies.First), ("dc2", copies.Second));
    }
}
