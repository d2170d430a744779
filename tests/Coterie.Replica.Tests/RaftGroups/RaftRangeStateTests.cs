using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Tables;
using Coterie.Storage.Memory;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>The states of leader-based ranges on the first of four nodes. They end at 10, 20, 30 and the ring's end.</summary>
public sealed class RaftRangeStateTests
{
    private const RangeState Absent = RangeState.Absent, Complete = RangeState.Complete, Recovering = RangeState.Recovering;

    private static readonly GroupId Parent = new(1), PendingChild = new(2), JoinedLater = new(3), OfOthers = new(4);
    private static readonly long[] Tokens = [10, 20, 30, 40];

    private readonly MemberStates _members = new();
    private readonly RangeStates _ranges;

    public RaftRangeStateTests()
    {
        var node = Node();
        var maps = new ReplicaMaps(node, "dc1");
        var horizons = new Horizons(node.Self, node.Engine, node, node, maps, new(node.Time), node.Time, new HorizonsOptions());
        _ranges = new RangeStates(node.Self, maps, new LiveTables(node), horizons.Index, _members);
    }

    [Fact]
    public void A_range_is_absent_until_its_member_has_started() => AssertStates(Absent, Absent, Absent, Absent);

    [Theory]
    [InlineData(1, new[] { Recovering, Recovering, Complete, Absent })]
    [InlineData(2, new[] { Complete, Recovering, Complete, Absent })]
    [InlineData(3, new[] { Complete, Complete, Recovering, Absent })]
    public void A_member_that_recovers_affects_its_group_and_the_parts_that_have_not_started(ulong group, RangeState[] expected)
    {
        Array.ForEach([Parent, JoinedLater], one => _members.Set(one, Complete));

        _members.Set(new GroupId(group), Recovering);

        AssertStates(expected);
    }

    [Fact]
    public void A_group_that_the_node_has_left_while_it_recovered_does_not_count()
    {
        _members.Set(OfOthers, Recovering);

        Assert.Equal(0, _ranges.Recovering);
    }

    private void AssertStates(params RangeState[] expected)
    {
        Assert.Equal(expected, Tokens.Select(token => _ranges.Of(ReplicaFixture.Table, new Token(token))));
        Assert.Equal(expected, Tokens.Select(token => _ranges.Of(ReplicaFixture.Table, new Token(token - 10), new Token(token))));
    }

    private static TestMember Node()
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
        return new TestMember(cluster, ids[0], new MemoryDisk(), metadata with { Ring = metadata.Ring with { Leaders = layout } });
    }
}
