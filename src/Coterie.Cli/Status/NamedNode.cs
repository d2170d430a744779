using System.Net;
using Coterie.Host.Admin;
using Coterie.Model.Metadata;

namespace Coterie.Cli.Status;

/// <summary>Looks up the node that an operator names by id, name or address.</summary>
internal static class NamedNode
{
    /// <summary>Returns null if no node matches, or more than one does.</summary>
    public static PeerReport? Find(IReadOnlyList<PeerReport> nodes, string named) => NodeNames.Find(
        nodes, named, static node => node.Id, static node => node.Name,
        static node => new[] { node.CqlAddress, node.PeerAddress, node.AdminAddress }.Select(IPEndPoint.Parse));

    public static string Describe(PeerReport node) => $"{node.Label} ({node.Id})";

    /// <summary>Builds the error message for a name that matches no node.</summary>
    public static string Unknown(IReadOnlyList<PeerReport> nodes, string named) => $"the cluster has no node {named}; its nodes are {string.Join(", ", nodes.Select(Describe))}";
}
