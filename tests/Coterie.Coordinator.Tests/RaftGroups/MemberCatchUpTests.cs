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

        Assert.True(await new MemberCatchUp(new GroupSurvey(this), requests, this, time).WaitAsync(Before, null, TimeSpan.FromSeconds(2)));
        Assert.Equal([TestReplicas.Node(2)], _asked.Distinct());
    }

    bool ILiveness.IsAlive(NodeId node) => true;

    NodeId? ILeaderView.LeaderOf(GroupId group) => TestReplicas.Node(2);

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        _asked.Add(target);
        sink.OnReply(slot, ReplyStatus.Ok, new GroupProgress(1, true, 5, 5).ToBytes());
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();
}
