using Coterie.Cluster.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Cluster.Tests.Transport;

/// <summary>Requests whose timeout passes while a part of a large reply has arrived.</summary>
public sealed class SlowReplyTests : IAsyncLifetime
{
    /// <summary>A part is larger than a pipe's buffer, so writing it waits until it has been read.</summary>
    private const int PartBytes = 100_000;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly PipeNetwork _network = new();
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Waiter _waiter = new();
    private readonly byte[] _frame = new byte[PeerFrame.HeaderBytes + (2 * PartBytes)];
    private readonly TestNode _asker;
    private readonly TestNode _peer;

    public SlowReplyTests()
    {
        (_asker, _peer) = (new TestNode(_network, _time, 1), new TestNode(_network, _time, 2));
        _peer.Handle(Verb.Read, (in Request _) => _received.SetResult());
        _peer.Handle(Verb.RowScan, (in Request _) => _received.SetResult());

        // A connection's first request has this id.
        var header = new PeerFrameHeader(PeerFrameKind.Reply, (byte)ReplyStatus.Ok, 1UL << 32, _peer.Current, 0, 0);
        PeerFrame.Write(_frame, header, new byte[2 * PartBytes]);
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

    [Fact]
    public async Task A_bulk_request_waits_for_the_rest()
    {
        await BeginReplyAsync(Verb.RowScan);
        Advance(seconds: 5);

        await SendAsync(_frame.AsMemory(PartBytes));

        var (status, body) = await _waiter.ReplyAsync();
        Assert.Equal((ReplyStatus.Ok, 2 * PartBytes), (status, body.Length));
    }

    [Fact]
    public async Task A_bulk_request_ends_if_the_rest_never_comes()
    {
        await BeginReplyAsync(Verb.RowScan);
        var connection = _network.Last();

        Advance(seconds: 12);

        Assert.True(connection.IsAborted);
        Assert.Equal(ReplyStatus.Lost, (await _waiter.ReplyAsync()).Status);
    }

    [Fact]
    public async Task Another_request_times_out()
    {
        await BeginReplyAsync(Verb.Read);

        Advance(seconds: 2);

        Assert.True(_waiter.IsDone);
        Assert.Equal(ReplyStatus.Timeout, (await _waiter.ReplyAsync()).Status);
    }

    private async Task BeginReplyAsync(Verb verb)
    {
        _asker.Messenger.Send(_peer.Id, verb, [], Second, _waiter, 0);
        await _received.Task;
        await SendAsync(_frame.AsMemory(0, PartBytes));
    }

    private async Task SendAsync(ReadOnlyMemory<byte> bytes) =>
        await _network.Last().Other!.Output.WriteAsync(bytes, TestContext.Current.CancellationToken);

    private void Advance(int seconds)
    {
        for (var passed = 0; passed < seconds; passed++)
        {
            _time.Advance(Second);
        }
    }
}
