using System.Net;
using Coterie.Host.Admin;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>A node of the cluster that a trial may use.</summary>
/// <param name="Name">The node's name in the console, or its CQL address.</param>
/// <param name="Up">Whether the reporting node sees this node as up.</param>
internal sealed record TrialNode(string Name, string Datacenter, IPEndPoint Cql, bool Up)
{
    /// <summary>Lists all nodes of the cluster from one node's status report.</summary>
    public static IReadOnlyList<TrialNode> Of(StatusReport status, ConsoleCluster cluster) =>
    [
        .. from peer in status.Nodes
           let cql = IPEndPoint.TryParse(peer.CqlAddress, out var address) ? address : null
           where cql is not null
           select new TrialNode(cluster.Nodes.FirstOrDefault(known => known.Cql.Address.Equals(cql))?.Name ?? peer.CqlAddress, peer.Datacenter, cql, peer.Up),
    ];
}
