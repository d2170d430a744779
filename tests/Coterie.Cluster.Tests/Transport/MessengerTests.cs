using Coterie.Cluster.Transport;
using Coterie.Model.Time;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Cluster.Tests.Transport;

public sealed class MessengerTests : IAsyncLifetime
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly PipeNetwork _network = new();
    private readonly FakeTimeProvider _time = new();
    private readonly TestNode _one;
    private readonly TestNode _two;

    public MessengerTests()
    {
        _one = new TestNode(_network, _time, 1, new TransportOptions { QueuedBytesMax = 1_000_000, InFlightMax = 1_000, HeldRequestsMax = 3 });
        _two = new TestNode(_network, _time, 2, new TransportOptions { HeldRequestsMax = 3 });
        foreach (var node in new[] { _one, _two })
        {
            node.Handle(Verb.Read, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, request.Body));
            node.Handle(Verb.Heartbeat, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, []));
            node.Handle(Verb.MetadataPull, static (in Request request) => request.Reply.Send(ReplyStatus.Stale, []));
        }
    }

    public async ValueTask InitializeAsync()
    {
        _two.Handle(Verb.Mutate, (in Request request) => _handleMutate(request));
        _one.Handle(Verb.Mutate, (in Request request) => _handleMutate(request));
        await _one.StartAsync();
        await _two.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _one.DisposeAsync();
        await _two.DisposeAsync();
        Assert.Empty(_one.Broken);
        Assert.Empty(_two.Broken);
    }

    private TestNode.RequestAction _handleMutate = static (in Request _) => { };

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(100_000)]
    public async Task A_request_is_answered_by_the_node_it_was_sent_to(int bytes)
    {
        var body = new byte[bytes];
        new Random(1).NextBytes(body);
        foreach (var target in new[] { _two.Id, _one.Id })
        {
            var waiter = new Waiter();
            _one.Messenger.Send(target, Verb.Read, body, Second, waiter, 0);
            var (status, reply) = await waiter.ReplyAsync();
            Assert.Equal(ReplyStatus.Ok, status);
            Assert.Equal(body, reply);
        }
    }

    [Fact]
    public async Task A_request_to_an_address_is_answered_by_the_node_listening_there()
    {
        foreach (var target in new[] { _two.Address, _one.Address })
        {
            var waiter = new Waiter();
            _one.Messenger.SendTo(target, Verb.Read, "hello"u8, Second, waiter, 0);
            Assert.Equal(ReplyStatus.Ok, (await waiter.ReplyAsync()).Status);
        }

        Assert.Equal(_two.Id, Assert.Single(_one.Messenger.Peers()).Node);
    }

    [Fact]
    public async Task A_node_with_unconfirmed_membership_answers_heartbeats_but_no_data_requests()
    {
        _two.Messenger.AnswersMembers = false;
        Assert.Equal(ReplyStatus.Overloaded, await _one.AskAsync(_two.Id));
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id, Verb.Heartbeat));

        _two.Messenger.AnswersMembers = true;
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
    }

    [Fact]
    public async Task Thousands_of_requests_from_many_threads_each_get_their_own_answer()
    {
        const int Threads = 8;
        const int Each = 2_000;
        var waiters = Enumerable.Range(0, Threads).Select(_ => new Waiter(Each)).ToArray();
        var limit = new SemaphoreSlim(900);
        var threads = Enumerable.Range(0, Threads).Select(number => new Thread(() =>
        {
            var counting = new Releasing(waiters[number], limit);
            for (var slot = 0; slot < Each; slot++)
            {
                limit.Wait();
                _one.Messenger.Send(_two.Id, Verb.Read, BitConverter.GetBytes((number * Each) + slot), Second, counting, slot);
            }
        })).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());

        for (var number = 0; number < Threads; number++)
        {
            for (var slot = 0; slot < Each; slot++)
            {
                var (status, body) = await waiters[number].ReplyAsync(slot);
                Assert.Equal(ReplyStatus.Ok, status);
                Assert.Equal((number * Each) + slot, BitConverter.ToInt32(body));
            }
        }

        Assert.Equal(0, _one.Messenger.InFlight);
        Assert.Equal(Threads * Each, _one.Messenger.Counters.FramesSent.Value);
        Assert.Equal(Threads * Each, _one.Messenger.Counters.FramesReceived.Value);
        Assert.True(_one.Messenger.Counters.Flushes.Value < Threads * Each, "no two frames ever shared a flush");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_request_that_is_not_answered_times_out_and_its_late_answer_is_dropped(int target)
    {
        var kept = new TaskCompletionSource<ReplyTo>();
        _handleMutate = (in Request request) => kept.SetResult(request.Reply);
        var waiter = new Waiter();
        _one.Messenger.Send(TestNode.IdOf(target), Verb.Mutate, "x"u8, Second, waiter, 0);
        var reply = await kept.Task;

        _time.Advance(Second - TimeSpan.FromMilliseconds(1));
        Assert.False(waiter.IsDone);
        _time.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Equal(ReplyStatus.Timeout, (await waiter.ReplyAsync()).Status);

        reply.Send(ReplyStatus.Ok, []);
        await _one.AskAsync(TestNode.IdOf(target));
        Assert.Equal(1, _one.Messenger.Counters.LateReplies.Value);
        Assert.Equal(1, _one.Messenger.Counters.Timeouts.Value);
    }

    [Fact]
    public async Task An_expired_local_request_does_not_reach_its_handler()
    {
        var isHandled = false;
        _handleMutate = (in Request _) => isHandled = true;
        var waiter = new Waiter();

        _one.Messenger.Send(_one.Id, Verb.Mutate, "x"u8, TimeSpan.Zero, waiter, 0);
        _time.Advance(Second);

        Assert.Equal(ReplyStatus.Timeout, (await waiter.ReplyAsync()).Status);
        Assert.False(isHandled);
        Assert.Equal(1, _one.Messenger.Counters.Expired.Value);
    }

    [Fact]
    public async Task A_lost_connection_fails_all_requests_in_flight_and_the_next_request_reconnects()
    {
        var arrived = new CountdownEvent(3);
        _handleMutate = (in Request _) => arrived.Signal();
        var lost = new TaskCompletionSource<NodeId>();
        _one.Messenger.LinkLost += lost.SetResult;
        var waiter = new Waiter(3);
        for (var slot = 0; slot < 3; slot++)
        {
            _one.Messenger.Send(_two.Id, Verb.Mutate, "x"u8, Second, waiter, slot);
        }

        Assert.True(arrived.Wait(TimeSpan.FromSeconds(30)));
        _network.Last().Abort();
        Assert.Equal(ReplyStatus.Lost, (await waiter.ReplyAsync(2)).Status);
        Assert.Equal(_two.Id, await lost.Task);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
    }

    /// <summary>A peer that loses power does not close its connections.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_is_closed_if_no_request_on_it_is_answered(bool answersOthers)
    {
        await _one.AskAsync(_two.Id);
        var connection = _network.Last();
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _one.Messenger.LinkLost += _ => ended.TrySetResult();

        // Time must stand still once the connection is closed, or the next attempt to connect could time out.
        for (var second = 0; second <= 12 && !connection.IsAborted; second++)
        {
            var waiter = new Waiter();
            _one.Messenger.Send(_two.Id, Verb.Mutate, "x"u8, Second, waiter, 0);
            _time.Advance(Second + TimeSpan.FromMilliseconds(20));
            Assert.NotEqual(ReplyStatus.Ok, (await waiter.ReplyAsync()).Status);
            if (answersOthers)
            {
                Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
            }
        }

        Assert.Equal(answersOthers, !connection.IsAborted);

        // A request fails if it is given to the old session while that ends.
        if (!answersOthers)
        {
            await ended.Task;
        }

        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
    }

    [Fact]
    public async Task Aborting_a_peer_fails_its_requests_in_flight()
    {
        await _one.AskAsync(_two.Id);
        var waiter = new Waiter();
        _one.Messenger.Send(_two.Id, Verb.Mutate, "x"u8, Second, waiter, 0);
        _one.Messenger.Abort(_two.Id);
        Assert.Equal(ReplyStatus.Lost, (await waiter.ReplyAsync()).Status);
    }

    [Fact]
    public async Task A_full_queue_refuses_at_once()
    {
        // The peer never completes the handshake, so nothing leaves the queue.
        _one.Book[TestNode.IdOf(5)] = TestNode.AddressOf(5);
        await _network.ListenAsync(TestNode.AddressOf(5), static _ => Task.CompletedTask, CancellationToken.None);
        var waiter = new Waiter(2);
        _one.Messenger.Send(TestNode.IdOf(5), Verb.Read, new byte[900_000], Second, waiter, 0);
        var refused = new Waiter();
        _one.Messenger.Send(TestNode.IdOf(5), Verb.Read, new byte[200_000], Second, refused, 0);
        Assert.True(refused.IsDone);
        Assert.Equal(ReplyStatus.Overloaded, (await refused.ReplyAsync()).Status);
        Assert.Equal(1, _one.Messenger.Counters.Overloaded.Value);
    }

    [Fact]
    public async Task More_requests_in_flight_than_allowed_are_refused()
    {
        var waiter = new Waiter(1_000);
        for (var slot = 0; slot < 1_000; slot++)
        {
            _one.Messenger.Send(_one.Id, Verb.Mutate, [], Second, waiter, slot);
        }

        Assert.Equal(ReplyStatus.Overloaded, await _one.AskAsync(_one.Id));
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(ReplyStatus.Timeout, (await waiter.ReplyAsync(999)).Status);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_one.Id));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_throwing_handler_or_an_unknown_verb_fails_the_request(int target)
    {
        _handleMutate = static (in Request _) => throw new MalformedDataException("nonsense");
        Assert.Equal(ReplyStatus.Failed, await _one.AskAsync(TestNode.IdOf(target), Verb.Mutate));
        _handleMutate = static (in Request _) => throw new BrokenRequestException("poison");
        Assert.Equal(ReplyStatus.Failed, await _one.AskAsync(TestNode.IdOf(target), Verb.Mutate));
        Assert.Equal(ReplyStatus.Failed, await _one.AskAsync(TestNode.IdOf(target), (Verb)200));
        Assert.Equal(3, (target == 1 ? _one : _two).Messenger.Counters.FailedRequests.Value);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_reply_larger_than_a_frame_fails_the_request_without_throwing_at_the_replier(int target)
    {
        var kept = new TaskCompletionSource<ReplyTo>(TaskCreationOptions.RunContinuationsAsynchronously);
        _handleMutate = (in Request request) => kept.SetResult(request.Reply);
        var waiter = new Waiter();
        _one.Messenger.Send(TestNode.IdOf(target), Verb.Mutate, "x"u8, Second, waiter, 0);

        // Reply from outside the handler, as the disk read pool does. Sending must not throw, because nothing would catch the exception there.
        (await kept.Task).Send(ReplyStatus.Ok, new byte[PeerFrame.BodyBytesMax + 1]);
        var (status, body) = await waiter.ReplyAsync();
        Assert.Equal((ReplyStatus.Failed, 0), (status, body.Length));
        Assert.Equal(1, (target == 1 ? _one : _two).Messenger.Counters.FailedRequests.Value);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
    }

    [Fact]
    public async Task A_reply_that_overflows_the_send_queue_is_refused_and_the_connection_survives()
    {
        await using var three = new TestNode(_network, _time, 3, new TransportOptions { QueuedBytesMax = 100_000 });
        three.Handle(Verb.Mutate, (in Request request) => _handleMutate(request));
        three.Handle(Verb.Read, static (in Request request) => request.Reply.Send(ReplyStatus.Ok, request.Body));
        await three.StartAsync();
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(three.Id));
        var kept = new List<ReplyTo>();
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _handleMutate = (in Request request) =>
        {
            kept.Add(request.Reply);
            if (kept.Count == 3)
            {
                all.SetResult();
            }
        };
        var waiter = new Waiter(3);
        for (var slot = 0; slot < 3; slot++)
        {
            _one.Messenger.Send(three.Id, Verb.Mutate, "x"u8, Second, waiter, slot);
        }

        // Simulate a reader that requested many pages at once, then stalls and consumes none.
        await all.Task;
        using var holdUp = new HoldUp();
        _one.Messenger.Send(three.Id, Verb.Read, new byte[90_000], Second, holdUp, 0);
        holdUp.Reached.Wait(TestContext.Current.CancellationToken);
        kept.ForEach(reply => reply.Send(ReplyStatus.Ok, new byte[60_000]));
        holdUp.LetGo.Set();
        var replies = new List<ReplyStatus>();
        for (var slot = 0; slot < 3; slot++)
        {
            replies.Add((await waiter.ReplyAsync(slot)).Status);
        }

        Assert.Contains(ReplyStatus.Overloaded, replies);
        Assert.DoesNotContain(ReplyStatus.Unreachable, replies);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(three.Id));
    }

    [Fact]
    public async Task A_broken_invariant_in_a_handler_is_reported_to_the_owner_of_the_node()
    {
        _handleMutate = static (in Request _) => Check.That(false);
        var waiter = new Waiter();
        _one.Messenger.Send(_one.Id, Verb.Mutate, [], Second, waiter, 0);
        Assert.IsType<BrokenInvariantException>(Assert.Single(_one.Broken));
        _one.Broken.Clear();
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(ReplyStatus.Timeout, (await waiter.ReplyAsync()).Status);
    }

    [Fact]
    public async Task A_request_from_a_later_epoch_waits_until_this_node_has_caught_up_but_a_heartbeat_does_not()
    {
        var caughtUp = new TaskCompletionSource();
        var asked = new TaskCompletionSource<(NodeId, Epoch)>();
        _two.CatchUp = async (from, target) =>
        {
            asked.TrySetResult((from, target));
            await caughtUp.Task;
            _two.Current = target;
        };
        _one.Current = new Epoch(4);
        var waiter = new Waiter();
        _one.Messenger.Send(_two.Id, Verb.Read, "x"u8, Second, waiter, 0);
        Assert.Equal((_one.Id, new Epoch(4)), await asked.Task);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id, Verb.Heartbeat));
        Assert.Equal(ReplyStatus.Stale, await _one.AskAsync(_two.Id, Verb.MetadataPull));
        Assert.False(waiter.IsDone);

        caughtUp.SetResult();
        Assert.Equal(ReplyStatus.Ok, (await waiter.ReplyAsync()).Status);
        Assert.Equal(1, _two.Messenger.Counters.HeldRequests.Value);
    }

    [Fact]
    public async Task Requests_from_a_later_epoch_fail_if_catch_up_fails_and_too_many_are_refused()
    {
        var giveUp = new TaskCompletionSource();
        _two.CatchUp = (_, _) => giveUp.Task;
        _one.Current = new Epoch(4);
        var waiter = new Waiter(3);
        for (var slot = 0; slot < 3; slot++)
        {
            _one.Messenger.Send(_two.Id, Verb.Read, "x"u8, Second, waiter, slot);
        }

        Assert.Equal(ReplyStatus.Overloaded, await _one.AskAsync(_two.Id));
        giveUp.SetResult();
        Assert.Equal(ReplyStatus.Failed, (await waiter.ReplyAsync(2)).Status);
    }

    [Fact]
    public async Task A_heartbeat_alone_makes_a_node_that_is_behind_catch_up_on_either_side()
    {
        var asked = new TaskCompletionSource<(NodeId, Epoch)>();
        _one.CatchUp = (from, target) =>
        {
            asked.TrySetResult((from, target));
            _one.Current = target;
            return Task.CompletedTask;
        };
        _two.Current = new Epoch(9);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id, Verb.Heartbeat));
        Assert.Equal((_two.Id, new Epoch(9)), await asked.Task);
    }

    [Fact]
    public async Task A_damaged_frame_ends_the_connection()
    {
        await _one.AskAsync(_two.Id);
        var raw = await _network.ConnectAsync(TestNode.AddressOf(9), _two.Address, CancellationToken.None);
        var version = Handshake.VersionOf(FormatLevel.Newest);
        var hello = new Handshake(version, version, ConnectionClass.Requests, HandshakeRefusal.None, _one.ClusterId, TestNode.IdOf(9), new Epoch(1), Now(), 0);
        await hello.SendAsync(raw.Output, CancellationToken.None);
        Assert.Equal(HandshakeRefusal.None, (await Handshake.ReceiveAsync(raw.Input, CancellationToken.None)).Refusal);
        var frame = PeerFrameTests.Encode(new PeerFrameHeader(PeerFrameKind.Request, (byte)Verb.Read, 1, new Epoch(1), 0, 1_000), "x"u8);
        frame[^1] ^= 1;
        await raw.Output.WriteAsync(frame);
        var end = await raw.Input.ReadAsync();
        Assert.True(end.IsCanceled || end.IsCompleted);
        Assert.True(end.Buffer.IsEmpty);

        // The connection closes before the reader increments the counter.
        using var maxWait = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (_two.Messenger.Counters.MalformedFrames.Value == 0)
        {
            maxWait.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }

        Assert.Equal(1, _two.Messenger.Counters.MalformedFrames.Value);
        Assert.Equal(ReplyStatus.Ok, await _one.AskAsync(_two.Id));
    }

    [Fact]
    public async Task Disposing_fails_all_pending_requests()
    {
        var waiter = new Waiter(2);
        await _one.AskAsync(_two.Id);
        _one.Messenger.Send(_two.Id, Verb.Mutate, [], Second, waiter, 0);
        _one.Messenger.Send(_one.Id, Verb.Mutate, [], Second, waiter, 1);
        await _one.Messenger.DisposeAsync();
        Assert.Equal(ReplyStatus.Lost, (await waiter.ReplyAsync(0)).Status);
        Assert.Equal(ReplyStatus.Lost, (await waiter.ReplyAsync(1)).Status);
    }

    private long Now() => _time.Microseconds();

    /// <summary>Blocks the thread that delivers replies.</summary>
    private sealed class HoldUp : IReplySink, IDisposable
    {
        public ManualResetEventSlim Reached { get; } = new();

        public ManualResetEventSlim LetGo { get; } = new();

        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
        {
            Reached.Set();
            LetGo.Wait();
        }

        public void Dispose()
        {
            Reached.Dispose();
            LetGo.Dispose();
        }
    }

    private sealed class Releasing(Waiter waiter, SemaphoreSlim limit) : IReplySink
    {
        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
        {
            limit.Release();
            waiter.OnReply(slot, status, body);
        }
    }
}
