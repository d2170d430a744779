using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.RaftGroups;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Coordinator.Tests.RaftGroups;

public sealed class MemberCatchUpTests : IMessenger, ILiveness, ILeaderView
{
    private static readonly ReplicaSet Before = new([TestReplicas.Node(1)], ["a"], "a");
    private static readonly ReplicaSet After = new([TestReplicas.Node(2)], ["a"], "a", group: Before.Group);

    private readonly List<NodeId> _asked = [];
    private NodeId _leader = TestReplicas.Node(2);

    public event Action<NodeId, bool>? Changed
    {
        add { }
        remove { }
    }

    [Fact]
    public async Task Catch_up_waits_for_added_members_but_not_for_removed_ones()
    {
        var time = new FakeTimeProvider();
        var requests = new LeaderRequests(
            new TestCluster().Context with { Self = TestReplicas.Node(2), Messenger = this, Liveness = this, Time = time }, this, static _ => After, new LeaderOptions());

        Assert.True(await new MemberCatchUp(new(this, default), requests, this, time).WaitAsync(Before, null, TimeSpan.FromSeconds(2)));
        Assert.Equal([TestReplicas.Node(2)], _asked.Distinct());
    }

    [Fact]
    public async Task A_node_outside_the_group_finds_the_new_leader_if_it_changes_after_a_write()
    {
        var time = new FakeTimeProvider();
        var members = new ReplicaSet([TestReplicas.Node(1), TestReplicas.Node(2)], ["a", "a"], "a");
        var requests = new LeaderRequests(
            new TestCluster().Context with { Self = TestReplicas.Node(3), Messenger = this, Liveness = this, Time = time }, this, _ => members, new LeaderOptions());
        _leader = TestReplicas.Node(1);
        Assert.Equal(_leader, (await requests.WriteAsync(members, isConditional: false, [], TimeSpan.FromSeconds(2))).Leader);

        _leader = TestReplicas.Node(2);
        var waiting = new MemberCatchUp(new(this, default), requests, this, time).WaitAsync(members, null, TimeSpan.FromSeconds(2));

        // The fake clock stands still, so a catch-up that polls the former leader never ends.
        Assert.True(await waiting.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
    }

    bool ILiveness.IsAlive(NodeId node) => true;

    NodeId? ILeaderView.LeaderOf(GroupId group) => _leader;

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        _asked.Add(target);
        var verdict = target == _leader ? new LeaderReply(LeaderVerdict.Done) : new LeaderReply(LeaderVerdict.NotLeader, _leader);
        sink.OnReply(slot, ReplyStatus.Ok, verb == Verb.GroupProgress ? new GroupProgress(1, target == _leader, 5, 5).ToBytes() : verdict.ToBytes());
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();
}
