namespace Coterie.Cluster.Transport;

/// <summary>The reason why a connection between two nodes is refused. Part of the wire format.</summary>
public enum HandshakeRefusal : byte
{
    None = 0,

    /// <summary>The peer belongs to another cluster.</summary>
    WrongCluster = 1,

    /// <summary>The peer has this node's id: it is this node, or runs on a copy of its data.</summary>
    OwnNode = 2,

    /// <summary>The two nodes have no protocol version in common.</summary>
    Version = 3,

    /// <summary>The two wall clocks are further apart than is allowed.</summary>
    ClockSkew = 4,

    /// <summary>Too many connections.</summary>
    Full = 5,

    /// <summary>The node at this address is not the one that the metadata lists. Never sent to the peer.</summary>
    UnexpectedNode = 6,

    /// <summary>The peer is not a Coterie node, or its handshake is corrupt. Never sent to the peer.</summary>
    Malformed = 7,

    /// <summary>One store has been through a rollback that the other has not. Sent only to a peer that has named its timeline.</summary>
    OtherTimeline = 8,

    /// <summary>The two metadata logs differ at one epoch. Sent only to a peer that has named its timeline.</summary>
    OtherLog = 9,
}
