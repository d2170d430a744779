using Coterie.Host.Admin;
using Coterie.Host.Admin.History;
using Coterie.WebConsole.Cluster;
using Microsoft.AspNetCore.Http;

namespace Coterie.WebConsole.Metrics;

/// <summary>Fetches the nodes' metric histories.</summary>
internal static class NodeTracks
{
    public static Task<NodeTrack[]> AskAsync(AdminClient admin, ClusterSnapshot moment, CancellationToken cancellationToken) =>
        Task.WhenAll(moment.Answers.Select((answer, number) => AskAsync(admin, answer, number, cancellationToken)));

    private static async Task<NodeTrack> AskAsync(AdminClient admin, NodeAnswer answer, int number, CancellationToken cancellationToken)
    {
        var silent = new NodeTrack(answer.Name, number, 0, []) { Gap = $"{answer.Name} does not answer." };
        if (answer.Status is not { } status)
        {
            return silent;
        }

        try
        {
            var report = await admin.GetAsync(answer.Target, HistoryReport.Path, HistoryJson.Default.HistoryReport, cancellationToken);
            return new NodeTrack(answer.Name, number, report.PeriodSeconds, report.Samples)
            {
                Gap = status.UptimeSeconds < NodeTrack.ReachSeconds ? $"{answer.Name} started {ClusterText.Seconds(status.UptimeSeconds)} ago." : null,
            };
        }
        catch (AdminRefusedException refusal) when (refusal.IsOfAccess || refusal.Status == StatusCodes.Status404NotFound)
        {
            // The status request needs the same rights and succeeded, so this refusal means that the node does not know the history path.
            // A node restricts unknown paths to superusers, and does not forward them.
            return silent with { Gap = $"{answer.Name} runs an earlier version, which keeps no history." };
        }
        catch (IOException)
        {
            return silent;
        }
    }
}
