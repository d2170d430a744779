using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Replica.RaftGroups;
using Coterie.Storage.Memory;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>Which groups count as missing on the first of four nodes. Their ranges end at 10, 20, 30 and the ring's end.</summary>
public sealed class ClosedGroupTests
{
    private static readonly GroupId Parent = new(1), PendingChild = new(2), JoinedLater = new(3), OfOthers = new(4);

    [Theory]
    [InlineData(1, new long[] { 10, 20 })]
    [InlineData(2, new long[] { 20 })]
    [InlineData(3, new long[] { 30 })]
    public void Reads_are_refused_only_in_a_closed_group_and_in_its_parts_that_have_not_started(ulong group, long[] refused)
    {
        var closed = Node(lastLoss: 0).Parts().Closed;
        long[] tokens = [10, 20, 30, 40];

        closed.Set(new GroupId(group), isClosed: true);

        Assert.Equal(refused, tokens.Where(token => closed.Contains(ReplicaFixture.Table, new Token(token))));
        Assert.Equal(refused, tokens.Where(token => closed.Contains(ReplicaFixture.Table, new Token(token - 10), new Token(token))));
    }

    /// <summary>The part that has not started is not closed itself, or this node could not be a source of its parent's rows.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_group_without_a_running_member_is_closed_only_after_a_loss(long lastLoss)
    {
        var node = Node(lastLoss);
        var members = new GroupMembers(node.Parts(), node, links: null!);

        members.Follow();

        Assert.Equal(lastLoss == 0 ? [] : [Parent, JoinedLater], members.Closed().Select(static group => group.Id).Order());
    }

    [Fact]
    public void A_group_that_the_node_has_left_while_it_was_closed_does_not_count()
    {
        var node = Node(lastLoss: 0);
        var parts = node.Parts();

        parts.Closed.Set(OfOthers, isClosed: true);

        Assert.Empty(new GroupMembers(parts, node, links: null!).Closed());
    }

    private static TestMember Node(long lastLoss)
    {
        var cluster = new TestGroup(4);
        var ids = cluster.Group.Nodes;
        var own = RaftRoster.Of(ids.Take(3));
        var groups = new Dictionary<GroupId, RaftRoster>
        {
            [Parent] = own,
            [PendingChild] = own with { Parent = new GroupPart(Parent, new Epoch(1)) },
            [JoinedLater] = new([ids[1], ids[2], ids[3], ids[0]], Founders: 3, Present: 0b1110, ToCome: 0),
            [OfOthers] = RaftRoster.Of(ids.Skip(1)),
        };
        ImmutableArray<GroupSpan> spans =
            [new(new(10), Parent), new(new(20), PendingChild), new(new(30), JoinedLater), new(new(long.MaxValue), OfOthers)];
        var keyspaces = ImmutableSortedDictionary.Create<string, ImmutableArray<GroupSpan>>(StringComparer.Ordinal).Add("ks", spans);
        var layout = new LeaderLayout(groups.ToImmutableSortedDictionary(), keyspaces);
        var metadata = cluster.With(ReplicaFixture.Table);
        return new TestMember(cluster, ids[0], new MemoryDisk(), metadata with { Ring = metadata.Ring with { Leaders = layout } })
        {
            LastLoss = lastLoss,
        };
    }
}
