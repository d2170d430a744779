using System.Globalization;

namespace Coterie.Cluster.Transport;

/// <summary>The kinds of reason why a connection to a peer cannot be opened.</summary>
public enum ConnectFailureKind
{
    /// <summary>Nothing listens at the address, or nothing answers in time.</summary>
    NoAnswer,

    /// <summary>The peer's name does not resolve, and nothing answers at its last address.</summary>
    NameLookup,

    /// <summary>Another node or another program answers at the peer's address.</summary>
    OtherNode,

    /// <summary>A node of another cluster answers at the peer's address.</summary>
    OtherCluster,

    /// <summary>The peer accepts the connection, and closes it before the handshake.</summary>
    Closed,

    /// <summary>One side does not trust the other's certificate.</summary>
    Certificate,

    /// <summary>The two programs have no format level in common.</summary>
    Version,

    /// <summary>The two clocks are further apart than is allowed.</summary>
    Clock,

    /// <summary>The peer has missed a rollback that the connecting node has recorded.</summary>
    Abandoned,

    /// <summary>The two stores belong to different histories of the cluster in any other way.</summary>
    OtherHistory,
}

/// <summary>Why a connection to a peer could not be opened. It lets an operator tell a dead peer from one that is running.</summary>
/// <param name="Detail">A clause for the operator, in which "it" is the peer.</param>
public sealed record ConnectFailure(ConnectFailureKind Kind, string Detail)
{
    /// <summary>Whether the peer itself has answered, so that it is running.</summary>
    public bool IsFromPeer =>
        Kind is ConnectFailureKind.Closed or ConnectFailureKind.Certificate or ConnectFailureKind.Version or ConnectFailureKind.Clock
            or ConnectFailureKind.Abandoned or ConnectFailureKind.OtherHistory;

    /// <summary>Classifies an attempt that ended before both handshakes were exchanged.</summary>
    /// <param name="connection">Null if no connection was made.</param>
    /// <param name="wasGivenUp">Whether this node ended the attempt, as it does after a timeout.</param>
    internal static ConnectFailure Of(Exception error, INetworkConnection? connection, bool wasGivenUp) => error switch
    {
        _ when wasGivenUp || error is OperationCanceledException => new(ConnectFailureKind.NoAnswer, "it does not answer in time"),
        ConnectFailedException failed => failed.Failure,
        MalformedDataException => new(ConnectFailureKind.OtherNode, "a program that is not a Coterie node answers at its address"),
        _ when connection is null => new(ConnectFailureKind.NoAnswer, error.Message),

        // Take the failure of a TLS connection as a rejection of this node's certificate. In TLS 1.3, the server checks the client's
        // certificate only after the client has finished its TLS handshake.
        _ when connection.IsEncrypted => new(ConnectFailureKind.Certificate, "it rejects the certificate of the connecting node"),
        _ => new(ConnectFailureKind.Closed, "it closes unencrypted connections, as a node does that requires TLS"),
    };

    /// <summary>Describes a handshake that either side has refused.</summary>
    internal static ConnectFailure Of(HandshakeRefusal refusal, in Handshake ours, in Handshake theirs, NodeId? expected) => refusal switch
    {
        HandshakeRefusal.WrongCluster =>
            new(ConnectFailureKind.OtherCluster, $"a node of another cluster ({theirs.ClusterId}) answers at its address"),
        _ when expected is { } peer && peer != theirs.NodeId => OtherNode(theirs),
        HandshakeRefusal.Version => new(ConnectFailureKind.Version, DescribeVersions(ours, theirs)),
        HandshakeRefusal.ClockSkew => new(ConnectFailureKind.Clock, DescribeSkew(Handshake.Skew(ours, theirs))),
        HandshakeRefusal.OtherLog => new(ConnectFailureKind.OtherHistory, "its metadata log differs from the connecting node's"),
        HandshakeRefusal.OtherTimeline => OfPeer(theirs.Timeline.GetValueOrDefault().ConflictWith(ours.Timeline.GetValueOrDefault())),
        HandshakeRefusal.Full => new(ConnectFailureKind.Closed, "it has too many connections"),
        _ => OtherNode(theirs),
    };

    /// <param name="conflict">The conflict as the peer sees it.</param>
    private static ConnectFailure OfPeer(TimelineConflict conflict) => conflict switch
    {
        TimelineConflict.MissedRollback or TimelineConflict.MissedRollbackByClock =>
            new(ConnectFailureKind.Abandoned, "its store has missed a rollback of the cluster"),
        TimelineConflict.PeerLacksSnapshot => new(ConnectFailureKind.OtherHistory, "it has started on a snapshot that its peer is not on"),
        TimelineConflict.PeerIsOnSnapshot => new(ConnectFailureKind.OtherHistory, "it has not started on the connecting node's snapshot"),
        _ => new(ConnectFailureKind.OtherHistory, "it has taken part in a rollback that the connecting node has missed"),
    };

    private static ConnectFailure OtherNode(in Handshake theirs) =>
        new(ConnectFailureKind.OtherNode, $"a node with another id ({theirs.NodeId}) answers at its address");

    private static string DescribeVersions(in Handshake ours, in Handshake theirs) => theirs.Reads < ours.Speaks
        ? $"its version is too old: it reads format levels up to {theirs.Reads}, and the cluster uses {ours.Speaks}"
        : $"the version of the connecting node is too old: it reads format levels up to {ours.Reads}, and the peer uses {theirs.Speaks}";

    private static string DescribeSkew(TimeSpan ahead)
    {
        var minutes = ahead.Duration().TotalMinutes.ToString("#,##0", CultureInfo.InvariantCulture);
        return $"its clock is {minutes} minutes {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} the connecting node's";
    }
}

/// <summary>Thrown by an <see cref="INetwork"/> if a peer answers but the connection fails for a known reason.</summary>
public sealed class ConnectFailedException(ConnectFailure failure, Exception inner) : IOException(inner.Message, inner)
{
    public ConnectFailure Failure => failure;
}
