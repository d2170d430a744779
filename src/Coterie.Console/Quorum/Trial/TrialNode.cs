using System.Net;
using Coterie.Host.Admin;
using Coterie.Model.Metadata;
using Coterie.Protocol;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>A node of the cluster that a trial may use.</summary>
/// <param name="Name">The node's name in the console, or its label.</param>
/// <param name="Up">Whether the reporting node sees this node as up.</param>
internal sealed record TrialNode(string Name, string Datacenter, IPEndPoint Cql, bool Up)
{
    /// <summary>Lists all nodes of the cluster from one node's status report.</summary>
    public static IReadOnlyList<TrialNode> Of(StatusReport status, ConsoleCluster cluster) =>
    [
        .. from peer in status.Nodes
           let cql = IPEndPoint.TryParse(peer.CqlAddress, out var address) ? address : null
           where cql is not null
           let name = cluster.Nodes.FirstOrDefault(known => known.Cql.Address.Equals(cql))?.Name ?? peer.Label
           let named = NodeNames.HostOf(peer.Name) is { } host ? new NamedEndPoint(cql, [cql.Address.ToString(), host]) : cql
           select new TrialNode(name, peer.Datacenter, named, peer.Up && peer.HasAddress),
    ];
}
