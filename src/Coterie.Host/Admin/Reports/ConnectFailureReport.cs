using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Admin;

/// <summary>Why the reporting node cannot open a connection to a peer.</summary>
/// <param name="Node">The peer's id. Null if only its address is known, as it is to a node that has not joined yet.</param>
/// <param name="Kind">
/// NoAnswer, NameLookup, OtherNode, OtherCluster, Closed, Certificate, Version, Clock, Abandoned or OtherHistory.
/// </param>
/// <param name="Detail">The reason as a clause, in which "it" is the peer.</param>
public sealed record ConnectFailureReport(string? Node, string Address, string Kind, string Detail)
{
    /// <summary>The failure that this report describes. An unknown kind, which a later version may send, is read as NoAnswer.</summary>
    internal ConnectFailure Failure =>
        new(Enum.TryParse<ConnectFailureKind>(Kind, out var kind) ? kind : ConnectFailureKind.NoAnswer, Detail);

    /// <inheritdoc cref="ConnectFailure.IsFromPeer"/>
    internal bool IsFromPeer => Failure.IsFromPeer;

    /// <summary>Reports the connection failures of the links that carry heartbeats. Only those links are retried all the time.</summary>
    internal static List<ConnectFailureReport> Of(IEnumerable<PeerSnapshot> links) =>
    [
        .. from link in links
           where link is { Class: ConnectionClass.Requests, Failure: not null }
           select Of(link.Node, link.Address, link.Failure!),
    ];

    internal static ConnectFailureReport Of(NodeId? node, IPEndPoint address, ConnectFailure failure) =>
        new(node?.ToString(), address.ToString(), failure.Kind.ToString(), failure.Detail);
}

/// <summary>The response of <c>/api/new-connections</c>: the live peers to which the node has just failed to open a connection.</summary>
internal sealed record NewConnectionsReport(IReadOnlyList<ConnectFailureReport> Failures)
{
    public const string Path = "/api/new-connections";
}
