using System.Threading.Channels;

namespace Coterie.Cluster.Transport;

/// <summary>Collects the replies to one round of requests in arrival order. Has room for all, so it never overflows.</summary>
public sealed class ReplyQueue(int requests) : IReplySink
{
    private readonly Channel<Reply> _replies = Channel.CreateBounded<Reply>(new BoundedChannelOptions(requests) { SingleReader = true });

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body) => _replies.Writer.TryWrite(new Reply(slot, status, body.ToArray()));

    /// <summary>Waits for the next reply. After a cancellation the queue is unusable, because the awaited reply may be lost.</summary>
    public Task<Reply> NextAsync(CancellationToken cancellationToken) => ReadAsync().WaitAsync(cancellationToken);

    public readonly record struct Reply(int Slot, ReplyStatus Status, byte[] Body);

    // Avoid the thread pool: the channel would cancel on it if given the token, and its ValueTask would complete on it if made a Task.
    private async Task<Reply> ReadAsync() => await _replies.Reader.ReadAsync(CancellationToken.None);
}
