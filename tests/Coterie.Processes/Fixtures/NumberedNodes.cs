using System.Net;
using Coterie.Clients.Cql;
using Coterie.Testing;

namespace Coterie.Processes.Fixtures;

/// <summary>Addresses the nodes of an in-process cluster by 1-based number, like those of <see cref="DevCluster"/>.</summary>
internal static class NumberedNodes
{
    public static IPEndPoint Cql(this CoterieCluster cluster, int node) => cluster.Nodes[node - 1].ContactPoint;

    public static IPEndPoint Admin(this CoterieCluster cluster, int node) => cluster.Nodes[node - 1].AdminAddress;

    public static Task<NodeClient> ConnectAsync(this CoterieCluster cluster, int node = 1) => Client.ConnectAsync(cluster.Cql(node));

    /// <summary>Runs the CQL shell against the first node of this cluster.</summary>
    public static Task<CommandResult> ShellAsync(this CoterieCluster cluster, params string[] arguments) =>
        CoterieCommand.RunAsync(["cql", "--contact", cluster.Cql(1).ToString(), .. arguments]);
}
