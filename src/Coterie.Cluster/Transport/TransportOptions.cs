namespace Coterie.Cluster.Transport;

/// <summary>Settings of the transport. The defaults are for a cluster in one region.</summary>
public sealed record TransportOptions
{
    /// <summary>The time within which an incoming connection must complete its handshake.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for connecting to a peer, including the handshake.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The pause after the first failed attempt; doubled with each further one, and shortened at random by up to half.</summary>
    public TimeSpan ReconnectPauseMin { get; init; } = TimeSpan.FromMilliseconds(50);

    public TimeSpan ReconnectPauseMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A connection that is silent this long while requests are pending is closed and reopened.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The resolution of request timeouts.</summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The limit on a connection's unsent bytes, above which requests are refused. A single frame always fits.</summary>
    public int QueuedBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>The maximum number of pending requests on one connection.</summary>
    public int InFlightMax { get; init; } = 65_536;

    /// <summary>The maximum number of incoming connections.</summary>
    public int IncomingMax { get; init; } = 4 * Limits.NodesMax;

    /// <summary>The maximum number of requests held while this node catches up with their sender's epoch.</summary>
    public int HeldRequestsMax { get; init; } = 4_096;

    public int HeldBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>Whether the frames that this node sends to other data centres are compressed.</summary>
    public bool CompressesBetweenDatacenters { get; init; } = true;

    /// <summary>A peer whose wall clock differs by more than this is refused. If null, skew is only measured.</summary>
    public TimeSpan? ClockSkewMax { get; init; } = TimeSpan.FromMinutes(10);
}
