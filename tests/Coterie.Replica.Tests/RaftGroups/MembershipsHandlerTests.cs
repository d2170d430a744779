using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Replica.Tests.Deletes;
using Coterie.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>Tests which Raft memberships the handler reports to a recovering peer. The store has the groups 1 to 4.</summary>
public sealed class MembershipsHandlerTests : IReplyChannel
{
    private readonly TestGroup _group = new(3);
    private readonly List<(ReplyStatus Status, byte[] Body)> _replies = [];

    public MembershipsHandlerTests()
    {
        var writer = new WriterAtOnce(Node.Engine);
        for (var id = 1UL; id <= 4; id++)
        {
            Assert.True(writer.TryEnqueue(RestoreWrite.EndPassive(new GroupStore(new GroupId(id)), new(1, 0), 0)));
        }
    }

    private TestMember Node => _group[0];

    private NodeId Peer => _group[1].Self;

    [Fact]
    public void Until_the_layout_is_stored_the_peer_may_be_a_founder_of_every_group() =>
        Assert.Equal([Founder(1), Founder(2), Founder(3), Founder(4)], Reported());

    [Fact]
    public void Afterwards_only_the_groups_whose_rosters_have_the_peer_are_reported()
    {
        var without = RaftRoster.Of([Node.Self]);
        var layout = LeaderLayout.Of(Node.Current);
        var groups = layout.Groups.Clear()
            .Add(new GroupId(1), RaftRoster.Of([Node.Self, Peer]))
            .Add(new GroupId(2), without.Replace(null, Peer)!)
            .Add(new GroupId(3), without);
        Node.Current = Node.Current with { Ring = Node.Current.Ring with { Leaders = layout with { Groups = groups } } };

        Assert.Equal([Founder(1), new GroupMembership(new GroupId(2), 1)], Reported());
    }

    [Fact]
    public async Task A_full_pool_refuses_the_request()
    {
        await using var engine = new WatchedEngine(Node.Engine) { PoolIsFull = true };

        Assert.Equal(ReplyStatus.Overloaded, Ask(engine).Status);
    }

    void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body) => _replies.Add((status, body.ToArray()));

    private static GroupMembership Founder(ulong group) => new(new GroupId(group), GroupMembership.Founder);

    private IEnumerable<GroupMembership> Reported() =>
        MembershipList.Read(Ask(Node.Engine).Body).Memberships.OrderBy(static one => one.Group);

    private (ReplyStatus Status, byte[] Body) Ask(IStorageEngine engine)
    {
        var handler = new MembershipsHandler(Node, engine, NullLogger<MembershipsHandler>.Instance);
        handler.Handle(new Request(Peer, Verb.GroupMemberships, [], long.MaxValue, new ReplyTo(this, 1)));
        return Assert.Single(_replies);
    }
}
