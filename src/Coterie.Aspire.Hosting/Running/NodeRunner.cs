using Aspire.Hosting.ApplicationModel;
using Coterie.Testing;
using Microsoft.Extensions.Logging;

namespace Coterie.AspireHosting.Running;

/// <summary>Starts and stops one node, and shows its state in the dashboard.</summary>
internal sealed class NodeRunner(NodeResource resource, CoterieClusterNode node, ResourceNotificationService notifications, ILogger log)
{
    /// <summary>Starts the node. Completes when the node is serving clients.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (node.IsRunning)
        {
            return;
        }

        await notifications.PublishUpdateAsync(resource, snapshot => snapshot with
        {
            State = KnownResourceStates.Starting,
            StartTimeStamp = DateTime.UtcNow,
            StopTimeStamp = null,
            Urls =
            [
                new UrlSnapshot("cql", $"tcp://{node.ContactPoint}", IsInternal: false),
                new UrlSnapshot("metrics", $"http://{node.AdminAddress}/metrics", IsInternal: false) { DisplayProperties = new("Metrics") },
            ],
        });
        try
        {
            await node.StartAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            await ShowEndAsync(KnownResourceStates.Exited);
            throw;
        }
        catch (Exception e)
        {
            log.DidNotStart(resource.Name, e.Message);
            await ShowEndAsync(KnownResourceStates.FailedToStart);
            throw;
        }

        await notifications.PublishUpdateAsync(resource, static snapshot => snapshot with { State = KnownResourceStates.Running });
    }

    /// <summary>Stops the node after in-flight requests have been answered.</summary>
    public async Task StopAsync()
    {
        if (!node.IsRunning)
        {
            return;
        }

        await notifications.PublishUpdateAsync(resource, static snapshot => snapshot with { State = KnownResourceStates.Stopping });
        try
        {
            await node.StopAsync();
        }
        finally
        {
            await ShowEndAsync(KnownResourceStates.Exited);
        }
    }

    private Task ShowEndAsync(string state) =>
        notifications.PublishUpdateAsync(resource, snapshot => snapshot with { State = state, StopTimeStamp = DateTime.UtcNow, Urls = [] });
}
