using System.Net;
using Coterie.Host.Admin;
using Coterie.Model.Metadata;

namespace Coterie.Cli.Status;

/// <summary>Looks up the node that an operator gives by id, name or address, and names nodes in output.</summary>
internal static class NamedNode
{
    /// <summary>Returns null if no node matches, or more than one does.</summary>
    public static PeerReport? Find(IReadOnlyList<PeerReport> nodes, string named) => NodeNames.Find(
        nodes, named, static node => node.Id, static node => node.Name,
        static node => new[] { node.CqlAddress, node.PeerAddress, node.AdminAddress }.Select(IPEndPoint.Parse));

    /// <summary>How a report refers to nodes: JSON has their CQL addresses, and text has their labels.</summary>
    public static Func<PeerReport, string> Naming(bool json) => node => json ? node.CqlAddress : node.Label;

    /// <summary>The label of the node with this CQL address, or the address if there is no such node.</summary>
    public static string LabelAt(IReadOnlyList<PeerReport> nodes, string address) =>
        nodes.FirstOrDefault(node => node.CqlAddress == address)?.Label ?? address;

    /// <summary>Lists the labels of the nodes with these ids.</summary>
    public static string Labels(IReadOnlyList<PeerReport> nodes, IEnumerable<string> ids) =>
        string.Join(", ", ids.Select(id => nodes.FirstOrDefault(node => node.Id == id)?.Label ?? id).Order(StringComparer.Ordinal));

    public static string Describe(PeerReport node) => $"{node.Label} ({node.Id})";

    /// <summary>Builds the error message for a name that matches no node.</summary>
    public static string Unknown(IReadOnlyList<PeerReport> nodes, string named) => $"the cluster has no node {named}; its nodes are {string.Join(", ", nodes.Select(Describe))}";
}
