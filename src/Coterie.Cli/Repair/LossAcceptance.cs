using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Repair;

/// <summary>
/// <c>coterie repair --accept-loss NODE</c>: notifies every node that NODE is permanently lost. It first checks that no reachable node sees
/// NODE alive: one half of the cluster must not give up data that the other half can still fetch.
/// </summary>
internal sealed class LossAcceptance(AdminClient client, IPEndPoint contact)
{
    public async Task<int> RunAsync(string named, CancellationToken cancellationToken)
    {
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        if (NamedNode.Find(status.Nodes, named) is not { } gone)
        {
            Console.Error.WriteLine($"coterie: {NamedNode.Unknown(status.Nodes, named)}");
            return ExitCodes.Failure;
        }

        var others = status.Nodes.Where(node => node.Id != gone.Id).ToList();
        if (await AliveAccordingToAsync(gone, [gone, .. others], cancellationToken) is { } witness)
        {
            Console.Error.WriteLine($"coterie: {NamedNode.Describe(gone)} is not lost: {witness}; nothing was given up");
            return ExitCodes.Failure;
        }

        var complete = true;
        foreach (var node in others)
        {
            complete &= await NotifyAsync(node, gone, cancellationToken);
        }

        return complete ? ExitCodes.Success : ExitCodes.Failure;
    }

    /// <summary>Returns evidence that the node is still alive, as a message, or null if there is none.</summary>
    /// <param name="nodes">The nodes to ask.</param>
    private async Task<string?> AliveAccordingToAsync(PeerReport gone, IReadOnlyList<PeerReport> nodes, CancellationToken cancellationToken)
    {
        foreach (var node in nodes)
        {
            try
            {
                var status = await client.GetAsync(new AdminTarget(contact, node), "/api/status", AdminJson.Default.StatusReport, cancellationToken);
                if (status.Node == gone.Id)
                {
                    return "it answers";
                }

                if (status.Nodes.Any(one => one.Id == gone.Id && one.Up))
                {
                    return $"{node.Label} sees it alive";
                }
            }
            catch (IOException)
            {
                // Skip a node that does not respond.
            }
        }

        return null;
    }

    private async Task<bool> NotifyAsync(PeerReport node, PeerReport gone, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await client.PostAsync(
                new AdminTarget(contact, node),
                "/accept-loss",
                new AcceptLossRequest(gone.Id),
                RepairJson.Default.AcceptLossRequest,
                RepairJson.Default.AcceptLossAnswer,
                cancellationToken);
            var given = answer.Tables.Count == 0
                ? $"was not waiting for {gone.Label}: it has nothing to give up"
                : $"gives up what only {gone.Label} had: {string.Join(", ", answer.Tables.Select(Describe))}";
            Console.WriteLine($"{node.Label} {given}");
            return true;
        }
        catch (IOException exception)
        {
            Console.WriteLine($"{node.Label} could not be notified: {exception.Message}");
            return false;
        }
    }

    private static string Describe(AcceptedLoss table) => $"{table.Keyspace}.{table.Table} ({table.Groups} {(table.Groups == 1 ? "group" : "groups")} of replicas)";
}
