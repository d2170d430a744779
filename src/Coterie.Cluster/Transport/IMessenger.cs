using System.Net;

namespace Coterie.Cluster.Transport;

/// <summary>
/// Sends requests to nodes by id and delivers exactly one reply for each. The local node is addressed like any other, but without a socket,
/// so there is only one code path to use and test.
/// </summary>
public interface IMessenger
{
    /// <summary>
    /// Sends one request; <paramref name="body"/> is copied before this returns. Exactly one <see cref="IReplySink.OnReply"/> follows, at
    /// the latest after <paramref name="timeout"/>, which a <see cref="ConnectionClass.Bulk"/> transfer extends. It may run on another
    /// thread or before this returns, so the caller must hold no lock (tests check that). Never throws for network failures: an unreachable
    /// node yields <see cref="ReplyStatus.Unreachable"/>.
    /// </summary>
    /// <param name="slot">Returned with the reply, so that one sink can wait for many requests.</param>
    void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot);

    /// <summary>Sends a request to a range's replica, which refuses it if the replica set has changed since it was chosen.</summary>
    /// <param name="placed">The epoch under which the replicas were chosen.</param>
    void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot, Epoch placed) => Send(target, verb, body, timeout, sink, slot);

    /// <summary>
    /// Sends a request to a peer address, for bootstrap, when ids are not known yet. This node's own address is handled locally. The
    /// handshake succeeds if either node has no cluster id yet, and refuses different ids (<see cref="ReplyStatus.Unreachable"/>).
    /// </summary>
    void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot);
}

/// <summary>Receives replies. Called on the thread that read them, so it must be short and must not block or throw.</summary>
public interface IReplySink
{
    /// <param name="body">Valid during the call only.</param>
    void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body);
}

/// <summary>A request's outcome. Values up to <see cref="Moved"/> are part of the wire format; the rest are local.</summary>
public enum ReplyStatus : byte
{
    Ok = 0,

    /// <summary>The node is out of capacity (queue or pool full). The request was not applied.</summary>
    Overloaded = 1,

    /// <summary>The request failed (disk full, store stopped, malformed request) and is not acknowledged.</summary>
    Failed = 2,

    /// <summary>The request is obsolete in the node's newer epoch (table dropped or truncated) and was not applied.</summary>
    Stale = 3,

    /// <summary>
    /// The range's replicas have changed: the sender's metadata is too old, or the node is no longer a replica. The request was not
    /// applied. Since format level 7.
    /// </summary>
    Moved = 4,

    /// <summary>The replica cannot judge a replayed mutation until it is complete. It was not applied. Since format level 10.</summary>
    Incomplete = 5,

    /// <summary>No reply arrived in time. The request may or may not have been applied.</summary>
    Timeout = 100,

    /// <summary>The request was never sent, for lack of a working connection.</summary>
    Unreachable = 101,

    /// <summary>The connection broke before the reply. The request may or may not have been applied.</summary>
    Lost = 102,
}
