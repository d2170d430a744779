namespace Coterie.Cluster.Transport;

/// <summary>The type of a frame's content. Part of the wire format.</summary>
public enum PeerFrameKind : byte
{
    Request = 1,
    Reply = 2,

    /// <summary>A piece of a compressed stream of requests or replies. The other header fields are zero. Since format level 11.</summary>
    Compressed = 3,
}

/// <summary>The header of a frame between nodes.</summary>
/// <param name="Code">A <see cref="Verb"/> or a <see cref="ReplyStatus"/>.</param>
/// <param name="RequestId">Chosen by the requester and echoed in the reply.</param>
/// <param name="Epoch">The sender's metadata epoch when it wrote the frame.</param>
/// <param name="SentAt">Milliseconds on the sender's monotonic clock, modulo 2^32. Lets the receiver estimate buffering delay.</param>
/// <param name="TimeoutMilliseconds">For requests: how long after <see cref="SentAt"/> the sender waits for the reply.</param>
public readonly record struct PeerFrameHeader(
    PeerFrameKind Kind,
    byte Code,
    ulong RequestId,
    Epoch Epoch,
    uint SentAt,
    uint TimeoutMilliseconds);
