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

public sealed class LeaderRequestsTests : IMessenger, ILiveness, ILeaderView
{
    /// <summary>A pseudo-status for a request that is never answered.</summary>
    private const ReplyStatus Never = (ReplyStatus)255;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly ReplicaSet Members = new([Node(1), Node(2), Node(3)], ["a", "a", "a"], "a");

    private readonly FakeTimeProvider _time = new();
    private readonly Queue<(NodeId Node, ReplyStatus Status, LeaderReply Reply, Action? Before)> _script = [];
    private readonly List<NodeId> _asked = [];
    private readonly List<TimeSpan> _maxWait = [];
    private readonly List<RetryableWrite> _writes = [];
    private NodeId? _heardOf;
    private bool _isLeaving;
    private ReplicaSet _members = Members;

    public event Action<NodeId, bool>? Changed
    {
        add { }
        remove { }
    }

    [Fact]
    public async Task A_member_sends_to_the_leader_it_knows()
    {
        _heardOf = Node(3);
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await WriteAsync());
    }

    [Fact]
    public async Task A_write_that_never_reached_the_leader_goes_to_the_next()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Unreachable);
        Expect(2, ReplyStatus.Unreachable, before: () => _heardOf = Node(3));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await EndAsync(WriteAsync()));
    }

    [Theory]
    [InlineData(ReplyStatus.Lost, true)]
    [InlineData(ReplyStatus.Timeout, true)]
    [InlineData(ReplyStatus.Unreachable, false)]
    public async Task A_write_is_retried_on_the_next_leader_with_the_same_id(ReplyStatus status, bool mayBeDone)
    {
        _heardOf = Node(2);
        Expect(2, status, before: () => _heardOf = Node(3));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await EndAsync(WriteAsync()));
        Assert.Equal(_writes[0].Id, _writes[1].Id);
        Assert.Equal([false, mayBeDone], _writes.Select(static write => write.IsRetry));
    }

    [Fact]
    public async Task A_write_waits_for_a_silent_leader_until_another_is_elected()
    {
        _heardOf = Node(2);
        Expect(2, Never);
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));
        var write = WriteAsync();
        for (var waited = 0; waited < 50; waited++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Yield();
        }

        Assert.Single(_asked);
        _heardOf = Node(3);
        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await EndAsync(write));
        Assert.True(_time.GetUtcNow() - new FakeTimeProvider().GetUtcNow() < TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task A_write_with_an_unknown_outcome_reports_a_timeout()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Lost, before: () => _heardOf = Node(3));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Unknown));
        Assert.Equal(RequestResult.Timeout, (await EndAsync(WriteAsync())).Result);

        // No new leader is elected. The result is a timeout, because the write may still have been applied.
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Lost, before: () => _heardOf = null);
        Assert.Equal(RequestResult.Timeout, (await EndAsync(WriteAsync())).Result);
    }

    [Theory]
    [InlineData(ReplyStatus.Lost)]
    [InlineData(ReplyStatus.Timeout)]
    [InlineData(ReplyStatus.Unreachable)]
    public async Task A_read_barrier_is_retried_on_the_new_leader(ReplyStatus status)
    {
        _heardOf = Node(2);
        Expect(2, status, before: () => _heardOf = Node(3));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await EndAsync(Requests(1).BarrierAsync(Members, Timeout)));
        Assert.Equal([TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)], _maxWait);
    }

    [Fact]
    public async Task A_member_sends_nothing_until_the_election_ends()
    {
        var write = WriteAsync();
        _time.Advance(TimeSpan.FromMilliseconds(200));
        Assert.Empty(_asked);
        Assert.False(write.IsCompleted);

        _heardOf = Node(1);
        Expect(1, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));
        Assert.Equal(RequestResult.Success, (await EndAsync(write)).Result);
    }

    [Fact]
    public async Task A_member_removed_while_waiting_for_a_leader_asks_the_remaining_members()
    {
        var write = WriteAsync();
        _time.Advance(TimeSpan.FromMilliseconds(200));
        Assert.False(write.IsCompleted);

        _members = Now(Node(2));
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));
        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(2)), await EndAsync(write));
    }

    [Fact]
    public async Task A_leaving_member_polls_the_members_instead_of_waiting_for_a_leader()
    {
        _isLeaving = true;
        Expect(1, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader));
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(2)), await EndAsync(WriteAsync()));
    }

    /// <summary>A new leader that has just installed a snapshot cannot tell whether a retry was already applied. A redirected write never was.</summary>
    [Fact]
    public async Task A_write_that_was_only_redirected_is_not_marked_as_a_retry()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader, Node(3)), before: () => _time.Advance(TimeSpan.FromMilliseconds(50)));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(RequestResult.Success, (await EndAsync(WriteAsync())).Result);
        Assert.Equal((_maxWait[1], false), (_writes[1].Span, _writes[1].IsRetry));
    }

    [Fact]
    public async Task A_request_goes_to_the_new_members_if_all_members_were_replaced()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader), before: () => _members = Now(Node(4)));
        Expect(4, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(4)), await EndAsync(WriteAsync()));
    }

    [Fact]
    public async Task A_write_is_unavailable_and_unsent_if_no_leader_appears_in_time()
    {
        var write = EndAsync(WriteAsync());

        Assert.Equal(new LeaderAnswer(RequestResult.Unavailable, default) { Alive = 3 }, await write);
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task A_write_is_unavailable_at_once_if_waiting_for_elections_is_off() =>
        Assert.Equal(RequestResult.Unavailable, (await WriteAsync(new LeaderOptions { WaitsForElection = false })).Result);

    [Fact]
    public async Task A_write_whose_reply_was_lost_is_not_unavailable_if_waiting_for_elections_is_off()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Lost, default);

        Assert.Equal(RequestResult.Timeout, (await EndAsync(WriteAsync(new LeaderOptions { WaitsForElection = false }))).Result);
    }

    [Fact]
    public async Task A_member_follows_a_redirect_to_the_leader()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader, Node(3)));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await WriteAsync());
    }

    [Fact]
    public async Task A_non_member_polls_for_the_leader_and_forgets_one_that_times_out()
    {
        var outside = Requests(9);
        Expect(1, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader, Node(2)));
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));
        Expect(2, ReplyStatus.Timeout, before: () => _time.Advance(Timeout));
        Expect(1, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader, Node(3)));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        RequestResult[] results = [await AskAsync(), await AskAsync(), await AskAsync(), await AskAsync()];
        Assert.Equal([RequestResult.Success, RequestResult.Timeout, RequestResult.Success, RequestResult.Success], results);

        async Task<RequestResult> AskAsync() => (await outside.WriteAsync(Members, isConditional: false, [], Timeout)).Result;
    }

    bool ILiveness.IsAlive(NodeId node) => true;

    NodeId? ILeaderView.LeaderOf(GroupId group) => group == Members.Group ? _heardOf : null;

    bool ILeaderView.IsLeaving(GroupId group) => _isLeaving;

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        var (node, status, reply, before) = _script.Dequeue();
        Assert.Equal(node, target);
        _asked.Add(target);
        _maxWait.Add(timeout);
        before?.Invoke();
        if (verb == Verb.LeaderWriteOnce)
        {
            var reader = new ByteReader(body[sizeof(ulong)..]);
            _writes.Add(RetryableWrite.Read(ref reader));
        }

        if (status == Never)
        {
            return;
        }

        sink.OnReply(slot, status, status == ReplyStatus.Ok ? reply.ToBytes() : []);
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();

    private static ReplicaSet Now(NodeId member) => new([member], ["a"], "a", group: Members.Group);

    private static NodeId Node(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private void Expect(int node, ReplyStatus status, LeaderReply reply = default, Action? before = null) => _script.Enqueue((Node(node), status, reply, before));

    private Task<LeaderAnswer> WriteAsync(LeaderOptions? options = null) => Requests(1, options).WriteAsync(Members, isConditional: false, [], Timeout);

    private LeaderRequests Requests(int self, LeaderOptions? options = null) =>
        new(new TestCluster().Context with { Self = Node(self), Messenger = this, Liveness = this, Time = _time }, this, _ => _members, options ?? new LeaderOptions());

    /// <summary>Advances the clock until the request completes.</summary>
    private async Task<LeaderAnswer> EndAsync(Task<LeaderAnswer> request)
    {
        for (var step = 0; step < 10_000 && !request.IsCompleted; step++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Yield();
        }

        return await request;
    }
}
