using Coterie.Cluster.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Cluster.Tests.Transport;

/// <summary>The timeouts of requests that are large, or whose large reply has arrived in part.</summary>
public sealed class SlowReplyTests : IAsyncLifetime
{
    /// <summary>A part is larger than a pipe's buffer, so writing it waits until it has been read.</summary>
    private const int PartBytes = 100_000;

    private const ulong FirstRequestId = 1UL << 32;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly PipeNetwork _network = new();
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Waiter _waiter = new();
    private readonly byte[] _reply = Frame(FirstRequestId, 2 * PartBytes);
    private readonly TestNode _asker;
    private readonly TestNode _peer;

    public SlowReplyTests()
    {
        (_asker, _peer) = (new TestNode(_network, _time, 1), new TestNode(_network, _time, 2));
        _peer.Handle(Verb.Read, (in Request _) => _received.SetResult());
        _peer.Handle(Verb.RowScan, (in Request _) => _received.SetResult());
        _asker.Handle(Verb.Read, static (in Request _) => { });
    }

    public async ValueTask InitializeAsync()
    {
        await _asker.StartAsync();
        await _peer.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _asker.DisposeAsync();
        await _peer.DisposeAsync();
    }

    /// <summary>A whole frame comes first, so that writing waits also for a small part.</summary>
    [Theory]
    [InlineData(100, false)]
    [InlineData(100, true)]
    [InlineData(PartBytes, false)]
    [InlineData(PartBytes, true)]
    public async Task A_bulk_request_waits_for_the_rest(int firstBytes, bool isCompressed)
    {
        using var compressor = isCompressed ? new FrameCompressor() : null;
        await AskAsync(Verb.RowScan);
        await ReplyAsync([.. Frame(requestId: 0, PartBytes), .. _reply[..firstBytes]], compressor);
        Advance(seconds: 5);

        await ReplyAsync(_reply[firstBytes..], compressor);

        var (status, body) = await _waiter.ReplyAsync();
        Assert.Equal((ReplyStatus.Ok, 2 * PartBytes), (status, body.Length));
    }

    [Fact]
    public async Task A_bulk_request_ends_if_the_rest_never_comes()
    {
        await AskAsync(Verb.RowScan);
        await ReplyAsync(_reply[..PartBytes]);

        Advance(seconds: 12);

        Assert.True(_network.Last().IsAborted);
        Assert.Equal(ReplyStatus.Lost, (await _waiter.ReplyAsync()).Status);
    }

    [Fact]
    public async Task Replies_to_other_requests_delay_a_timeout_only_for_some_minutes()
    {
        var other = Frame(requestId: 0, 2 * PartBytes);
        await AskAsync(Verb.RowScan);
        await ReplyAsync(other[..PartBytes]);

        for (var seconds = 0; seconds < 360; seconds += 5)
        {
            Assert.True(seconds > 330 || !_waiter.IsDone);
            await ReplyAsync([.. other[PartBytes..], .. other[..PartBytes]]);
            Advance(seconds: 5);
        }

        Assert.True(_waiter.IsDone);
        Assert.Equal(ReplyStatus.Timeout, (await _waiter.ReplyAsync()).Status);
    }

    [Fact]
    public async Task Another_request_times_out_while_its_reply_arrives()
    {
        await AskAsync(Verb.Read);
        await ReplyAsync(_reply[..PartBytes]);

        await MustTimeOutAfterAsync(seconds: 1);
    }

    [Theory]
    [InlineData(Verb.RowScan, 0, 1)]
    [InlineData(Verb.RowScan, 200_000, 5)]
    [InlineData(Verb.Read, 200_000, 1)]
    public async Task Only_a_bulk_request_gets_time_for_its_own_size(Verb verb, int bytes, int seconds)
    {
        await AskAsync(verb, bytes);

        await MustTimeOutAfterAsync(seconds);
    }

    /// <summary>The local requests make the messenger check all connections every second.</summary>
    [Fact]
    public async Task A_connection_may_be_silent_until_a_request_times_out()
    {
        await AskAsync(Verb.RowScan, bytes: 1_000_000);

        for (var seconds = 0; seconds < 15; seconds++)
        {
            _asker.Messenger.Send(_asker.Id, Verb.Read, [], Second, new Waiter(), 0);
            Advance(seconds: 1);
        }

        Assert.False(_network.Last().IsAborted);
    }

    /// <summary>A reply with a body that cannot be compressed.</summary>
    private static byte[] Frame(ulong requestId, int bytes)
    {
        var (frame, body) = (new byte[PeerFrame.HeaderBytes + bytes], new byte[bytes]);
        new Random(bytes).NextBytes(body);
        PeerFrame.Write(frame, new PeerFrameHeader(PeerFrameKind.Reply, (byte)ReplyStatus.Ok, requestId, new(1), 0, 0), body);
        return frame;
    }

    private Task AskAsync(Verb verb, int bytes = 0)
    {
        _asker.Messenger.Send(_peer.Id, verb, new byte[bytes], Second, _waiter, 0);
        return _received.Task;
    }

    private async Task ReplyAsync(byte[] bytes, FrameCompressor? compressor = null)
    {
        var output = _network.Last().Other!.Output;
        if (compressor is null)
        {
            output.Write(bytes);
        }
        else
        {
            compressor.Write(bytes, output);
        }

        await output.FlushAsync(TestContext.Current.CancellationToken);
    }

    private async Task MustTimeOutAfterAsync(int seconds)
    {
        Advance(seconds - 1);
        Assert.False(_waiter.IsDone);
        Advance(seconds: 1);
        Assert.True(_waiter.IsDone);
        Assert.Equal(ReplyStatus.Timeout, (await _waiter.ReplyAsync()).Status);
    }

    private void Advance(int seconds)
    {
        for (var passed = 0; passed < seconds; passed++)
        {
            _time.Advance(Second);
        }
    }
}
