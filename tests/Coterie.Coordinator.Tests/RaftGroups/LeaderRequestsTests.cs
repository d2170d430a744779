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
    /// <summary>There is no reply.</summary>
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
    public async Task A_member_asks_the_leader_that_it_has_heard_of()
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
    public async Task A_write_with_an_id_goes_to_the_next_leader_under_the_same(ReplyStatus status, bool mayBeDone)
    {
        _heardOf = Node(2);
        Expect(2, status, before: () => _heardOf = Node(3));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await EndAsync(WriteAsync()));
        Assert.Equal(_writes[0].Id, _writes[1].Id);
        Assert.Equal([false, mayBeDone], _writes.Select(static write => write.IsRetry));
    }

    [Fact]
    public async Task A_leader_that_says_nothing_is_waited_for_until_another_leads()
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
    public async Task Who_cannot_know_whether_it_was_done_says_so()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Lost, before: () => _heardOf = Node(3));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Unknown));
        Assert.Equal(RequestResult.Timeout, (await EndAsync(WriteAsync())).Result);

        // Nobody leads after that, and it may have been done all the same.
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Lost, before: () => _heardOf = null);
        Assert.Equal(RequestResult.Timeout, (await EndAsync(WriteAsync())).Result);
    }

    [Theory]
    [InlineData(ReplyStatus.Lost)]
    [InlineData(ReplyStatus.Timeout)]
    [InlineData(ReplyStatus.Unreachable)]
    public async Task A_question_is_asked_again_of_who_leads_then(ReplyStatus status)
    {
        _heardOf = Node(2);
        Expect(2, status, before: () => _heardOf = Node(3));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await EndAsync(Requests(1).BarrierAsync(Members, Timeout)));
        Assert.Equal([TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)], _maxWait);
    }

    [Fact]
    public async Task During_an_election_a_member_asks_nobody_and_waits_for_its_end()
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
    public async Task Who_leaves_the_group_while_it_waits_for_a_leader_asks_those_that_stay()
    {
        var write = WriteAsync();
        _time.Advance(TimeSpan.FromMilliseconds(200));
        Assert.False(write.IsCompleted);

        _members = Now(Node(2));
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));
        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(2)), await EndAsync(write));
    }

    [Fact]
    public async Task A_member_that_gives_up_its_seat_asks_around_instead_of_waiting_for_news()
    {
        _isLeaving = true;
        Expect(1, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader));
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(2)), await EndAsync(WriteAsync()));
    }

    /// <summary>The next leader may have fetched its rows a moment ago. It knows nothing of the time before, and need not.</summary>
    [Fact]
    public async Task A_write_that_was_only_refused_so_far_is_new_to_the_next_leader()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader, Node(3)), before: () => _time.Advance(TimeSpan.FromMilliseconds(50)));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(RequestResult.Success, (await EndAsync(WriteAsync())).Result);
        Assert.Equal((_maxWait[1], false), (_writes[1].Span, _writes[1].IsRetry));
    }

    [Fact]
    public async Task Who_has_come_for_all_that_were_in_the_group_is_asked()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader), before: () => _members = Now(Node(4)));
        Expect(4, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(4)), await EndAsync(WriteAsync()));
    }

    [Fact]
    public async Task A_member_that_hears_of_no_leader_in_time_has_done_nothing()
    {
        var write = EndAsync(WriteAsync());

        Assert.Equal(RequestResult.Unavailable, (await write).Result);
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task Who_does_not_want_to_wait_for_an_election_is_refused_at_once() =>
        Assert.Equal(RequestResult.Unavailable, (await WriteAsync(new LeaderOptions { WaitsForElection = false })).Result);

    [Fact]
    public async Task A_member_follows_the_name_that_the_other_gives()
    {
        _heardOf = Node(2);
        Expect(2, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.NotLeader, Node(3)));
        Expect(3, ReplyStatus.Ok, new LeaderReply(LeaderVerdict.Done));

        Assert.Equal(new LeaderAnswer(RequestResult.Success, Node(3)), await WriteAsync());
    }

    [Fact]
    public async Task Who_is_no_member_asks_around_and_forgets_a_leader_that_did_not_answer()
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

    /// <summary>Lets time pass until it has ended.</summary>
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
