using System.Net;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;

namespace Coterie.WebConsole;

/// <summary>Whom the console asks: the nodes that it stands beside, and through them the others of their cluster. Queries go to the first that answers.</summary>
public sealed record ConsoleCluster(IReadOnlyList<ConsoleNode> Nodes)
{
    /// <summary>Whoever comes must show a role of the cluster and its password, and may do here what the role may.</summary>
    public bool NeedsLogin { get; init; }

    /// <summary>Adds what it takes to be a client of nodes that speak TLS.</summary>
    public Func<CqlServer, CqlServer> Secured { get; init; } = static server => server;

    /// <summary>What pages call the node with this CQL address: its name in a development cluster, otherwise the address.</summary>
    internal string NameOf(string address) => NameOf(Nodes, address);

    internal static string NameOf(IReadOnlyList<ConsoleNode> nodes, string address) =>
        nodes.Count > 1 && IPEndPoint.TryParse(address, out var parsed) && nodes.FirstOrDefault(node => node.Cql.Address.Equals(parsed)) is { } known ? known.Name : address;

    /// <summary>Those whom the nodes that answered name, and beside whom the console does not stand.</summary>
    /// <param name="reports">Of those beside whom it does.</param>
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

/// <summary>A node, and where it is asked.</summary>
/// <param name="Cql">With what the lab shows there, which is nobody's visitor.</param>
public sealed record ConsoleNode(string Name, CqlServer Cql, IPEndPoint Admin)
{
    /// <summary>Where its data is; null: not known here.</summary>
    public string? DataDirectory { get; init; }
}
