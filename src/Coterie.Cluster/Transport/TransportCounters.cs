using System.Collections.Concurrent;

namespace Coterie.Cluster.Transport;

/// <summary>Transport statistics since startup, readable from any thread. Updated per flush or read where possible.</summary>
public sealed class TransportCounters
{
    private readonly ConcurrentDictionary<(string Datacenter, string Rack), Counter> _bytesByRack = new();

    public Counter FramesSent { get; } = new();

    /// <summary>Bytes of frames, after compression.</summary>
    public Counter BytesSent { get; } = new();

    /// <summary>The part of <see cref="BytesSent"/> that went to the members in each rack.</summary>
    public IEnumerable<(string Datacenter, string Rack, long Bytes)> BytesSentByRack =>
        _bytesByRack.Select(static pair => (pair.Key.Datacenter, pair.Key.Rack, pair.Value.Value)).Order();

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

    internal Counter BytesSentTo(string datacenter, string rack) => _bytesByRack.GetOrAdd((datacenter, rack), static _ => new Counter());

    internal void Flushed(int frames)
    {
        FramesSent.Add(frames);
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
