using System.Net;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;

namespace Coterie.WebConsole;

/// <summary>The nodes that the console contacts directly, and through which it reaches the others. Queries go to the first node that replies.</summary>
public sealed record ConsoleCluster(IReadOnlyList<ConsoleNode> Nodes)
{
    /// <summary>Whether users must log in with a role of the cluster. They then have that role's permissions.</summary>
    public bool NeedsLogin { get; init; }

    /// <summary>Whether a node serves the console. It then opens on the Cluster page, and otherwise on the Quorum page.</summary>
    public bool IsDeployed { get; init; }

    /// <summary>The address of the first page, and that of the Quorum page, relative to the root.</summary>
    internal (string Home, string Quorum) Addresses => IsDeployed ? ("cluster", "quorum") : ("", "");

    /// <summary>Adds the client TLS settings that the nodes require.</summary>
    public Func<CqlServer, CqlServer> Secured { get; init; } = static server => server;

    /// <summary>The display name for a CQL address: the node's name in a development cluster or as a member, else the address.</summary>
    internal string NameOf(string address, string? shortName = null) => NameOf(Nodes, address, shortName);

    internal static string NameOf(IReadOnlyList<ConsoleNode> nodes, string address, string? shortName = null) =>
        nodes.Count > 1 && IPEndPoint.TryParse(address, out var parsed)
        && nodes.FirstOrDefault(node => node.Cql.Address.Equals(parsed)) is { } known ? known.Name : shortName ?? address;

    /// <summary>Returns the peers in the reports that are not local nodes of the console.</summary>
    /// <param name="reports">Status reports of the console's local nodes.</param>
    internal IReadOnlyList<PeerReport> Others(IReadOnlyList<StatusReport> reports)
    {
        var beside = Nodes.Select(static node => $"{node.Cql}").ToHashSet(StringComparer.Ordinal);
        return
        [
            .. reports.SelectMany(static report => report.Nodes).DistinctBy(static peer => peer.Id)
                .Where(peer => !beside.Contains(peer.CqlAddress) && reports.All(report => report.Node != peer.Id)),
        ];
    }
}

/// <summary>A node and its addresses.</summary>
/// <param name="Cql">The CQL endpoint, with the lab's own credentials rather than a user's.</param>
public sealed record ConsoleNode(string Name, CqlServer Cql, IPEndPoint Admin)
{
    /// <summary>The node's data directory; null if unknown.</summary>
    public string? DataDirectory { get; init; }
}
