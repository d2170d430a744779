using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspireHosting.Health;

/// <summary>Refreshes the dashboard's health, which would go stale: Aspire polls a healthy resource only twice a minute.</summary>
internal sealed class HealthWatch(CoterieResource cluster, ClusterHealth health, ResourceNotificationService notifications)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Keeps refreshing the health shown in the dashboard until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var answers = await health.AskAllAsync(stop);
            foreach (var node in cluster.Nodes)
            {
                await ShowAsync(node, HealthResults.OfNode(answers[node.Index]));
            }

            await ShowAsync(cluster, HealthResults.OfCluster(answers));
        }
    }

    private Task ShowAsync(IResource resource, HealthCheckResult result)
    {
        var report = new HealthReportSnapshot(ClusterHealth.KeyOf(resource), result.Status, result.Description, ExceptionText: null);
        var isShown = notifications.TryGetCurrentState(resource.Name, out var current)
            && current.Snapshot.HealthReports.Any(shown => (shown.Name, shown.Status, shown.Description) == (report.Name, report.Status, report.Description));

        // Keep the reports of health checks that the user added.
        return isShown
            ? Task.CompletedTask
            : notifications.PublishUpdateAsync(resource, snapshot => snapshot.WithHealthReports([.. snapshot.HealthReports.Select(shown => shown.Name == report.Name ? report : shown)]));
    }
}
