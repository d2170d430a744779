namespace Coterie.Cluster.Transport;

/// <summary>The kind of a connection between two nodes. Bulk transfers use a separate connection, so that they never delay a heartbeat. Part of the wire
/// format.</summary>
public enum ConnectionClass : byte
{
    /// <summary>Client requests, metadata consensus and heartbeats.</summary>
    Requests = 1,

    /// <summary>
    /// Large transfers that can wait: metadata catch-up, hint and batch log replay, anti-entropy, and a Raft group's rows for a member that
    /// is missing them. A request's timeout is extended by the time that its body needs on a narrow link, and while a reply is arriving.
    /// </summary>
    Bulk = 2,
}
