using System.Net;
using Coterie.Host.Admin;

namespace Coterie.Cli.Status;

/// <summary>A node and its own status report, which is null if the node does not respond.</summary>
internal sealed record NodeView(PeerReport Node, StatusReport? Report)
{
    /// <summary>Fetches the status of every node that the contact node knows.</summary>
    /// <param name="first">The contact node's status report.</param>
    public static Task<NodeView[]> AllAsync(
        AdminClient client, IPEndPoint contact, StatusReport first, CancellationToken cancellationToken) =>
        AllAsync(first, node => client.TryGetAsync(
            node.Id == first.Node ? contact : new AdminTarget(contact, node),
            "/api/status",
            AdminJson.Default.StatusReport,
            cancellationToken));

    /// <param name="fetch">Returns a node's status, or null if it does not respond.</param>
    public static async Task<NodeView[]> AllAsync(StatusReport first, Func<PeerReport, Task<StatusReport?>> fetch)
    {
        var views = await Task.WhenAll(
            first.Nodes.Select(async node => new NodeView(node, node.Id == first.Node ? first : await fetch(node))));
        if (!views.Any(static view => view is { Node.Up: true, Report: null }))
        {
            return views;
        }

        // Fetch the reports again, because they date from before the wait for a node that did not respond. Its peers may have
        // detected its failure meanwhile.
        return await Task.WhenAll(
            views.Select(async view => view.Report is null ? view : view with { Report = await fetch(view.Node) ?? view.Report }));
    }
}
