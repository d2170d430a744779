using Coterie.Clients;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspNetCore;

/// <summary>Fails if no node answers. Degraded if the client is connected to at most half of the local nodes, so that quorums are probably lost.</summary>
/// <remarks>One node that is down leaves it healthy: the application works, and must not be restarted or taken out of service.</remarks>
internal sealed class CoterieHealthCheck(CoterieClient client) : IHealthCheck
{
    private const int WaitsMax = 10;

    private static readonly RequestOptions Options = new() { Consistency = Consistency.LocalOne, Timeout = TimeSpan.FromSeconds(10) };

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await client.ExecuteAsync($"SELECT key FROM system.local", Options, cancellationToken);

            // A new client is still connecting to the nodes that it has just found.
            for (var waits = 0; ; waits++)
            {
                var nodes = client.Nodes;
                var connected = nodes.Count(static node => node.IsConnected);
                if (2 * connected > nodes.Count || waits == WaitsMax)
                {
                    return new HealthCheckResult(2 * connected > nodes.Count ? HealthStatus.Healthy : HealthStatus.Degraded, $"{connected} of {nodes.Count} nodes are connected");
                }

                await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
            }
        }
        catch (CoterieException e)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, e.Message, e);
        }
    }
}
