namespace Coterie.Cluster.Transport;

/// <summary>Transport statistics since startup, readable from any thread. Updated per flush or read where possible.</summary>
public sealed class TransportCounters
{
    public Counter FramesSent { get; } = new();

    public Counter BytesSent { get; } = new();

    /// <summary>The number of flushes. Frames per flush determine the throughput of small messages.</summary>
    public Counter Flushes { get; } = new();

    public Counter FramesReceived { get; } = new();

    public Counter BytesReceived { get; } = new();

    /// <summary>Requests refused here because a queue to a peer was full.</summary>
    public Counter Overloaded { get; } = new();

    public Counter Timeouts { get; } = new();

    public Counter Unreachable { get; } = new();

    /// <summary>Replies that arrived after their request had timed out.</summary>
    public Counter LateReplies { get; } = new();

    /// <summary>Requests dropped unread because their deadline had passed.</summary>
    public Counter Expired { get; } = new();

    /// <summary>Requests that this node could not handle: malformed, invalid, or of an unknown verb.</summary>
    public Counter FailedRequests { get; } = new();

    /// <summary>Requests that waited until this node had caught up with their sender's epoch.</summary>
    public Counter HeldRequests { get; } = new();

    public Counter MalformedFrames { get; } = new();

    public Counter ConnectionsOpened { get; } = new();

    public Counter ConnectionsLost { get; } = new();

    public Counter ConnectFailures { get; } = new();

    /// <summary>Handshakes refused, by either side.</summary>
    public Counter Refusals { get; } = new();

    internal void Flushed(int frames, int bytes)
    {
        FramesSent.Add(frames);
        BytesSent.Add(bytes);
        Flushes.Increment();
    }

    internal void Received(int frames, long bytes)
    {
        FramesReceived.Add(frames);
        BytesReceived.Add(bytes);
    }

    /// <summary>Counts a request that ended without a reply from its target.</summary>
    internal void Ended(ReplyStatus status)
    {
        switch (status)
        {
            case ReplyStatus.Overloaded:
                Overloaded.Increment();
                break;
            case ReplyStatus.Timeout:
                Timeouts.Increment();
                break;
            case ReplyStatus.Unreachable or ReplyStatus.Lost:
                Unreachable.Increment();
                break;
        }
    }
}
