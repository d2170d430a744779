using Coterie.Clients;
using Coterie.Clients.Cql;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspNetCore;

/// <summary>
/// Fails if no node answers. Degraded if requests at the client's level cannot succeed, or if a majority is lost: the client is connected
/// to at most half of the local nodes, or those cannot reach a majority.
/// </summary>
/// <remarks>One node that is down leaves it healthy: the application works, and must not be restarted or taken out of service.</remarks>
internal sealed class CoterieHealthCheck(CoterieClient client) : IHealthCheck
{
    private const int WaitsMax = 10;

    private static readonly RequestOptions Options = new() { Consistency = Consistency.LocalOne, Timeout = TimeSpan.FromSeconds(10) };
    private static readonly RequestOptions Confirmed = new() { Consistency = Consistency.Serial, Timeout = Options.Timeout };

    private bool IsAnyAnswering => client.Runner.Topology.Nodes.Any(static node => node.IsAnswering);

    /// <summary>
    /// Whether the missing nodes have all been tried and never reached, as behind a forwarded port. They may be up, so requests decide.
    /// </summary>
    private bool AreOthersHidden => client.Runner.Topology is { IsCoterie: true } topology
        && topology.Nodes.All(static node => node is { Connection: not null } or { HostId: null, Problem: not null });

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
                var isEnough = 2 * connected > nodes.Count || AreOthersHidden;
                if (isEnough || waits == WaitsMax)
                {
                    var text = $"{connected} of {nodes.Count} nodes are connected";
                    return isEnough
                        ? await CheckRequestsAsync(text, cancellationToken)
                        : HealthCheckResult.Degraded(text);
                }

                await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
            }
        }
        catch (NotAppliedException e) when (e.GetBaseException() is CqlErrorException || IsAnyAnswering)
        {
            return HealthCheckResult.Degraded($"The nodes answer, but requests fail. {e.Message}", e);
        }
        catch (CoterieException e)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, e.Message, e);
        }
    }

    private async Task<HealthCheckResult> CheckRequestsAsync(string connections, CancellationToken cancellationToken)
    {
        try
        {
            // A node serves a system table at SERIAL only if it reaches a majority. The client tries one node after another.
            await client.ExecuteAsync($"SELECT consistency FROM system_schema.keyspaces LIMIT 1", Confirmed, cancellationToken);
        }
        catch (NotAppliedException e)
        {
            return HealthCheckResult.Degraded($"{connections}, but they cannot reach a majority", e);
        }
        catch (InvalidRequestException)
        {
            // Cassandra has no such column, and no such check.
        }

        try
        {
            var timeout = new[] { Options.Timeout!.Value, client.Runner.Topology.Options.Timeout }.Min();
            await new LevelProbe(client, timeout).CheckAsync(cancellationToken);
            return HealthCheckResult.Healthy(connections);
        }
        catch (NotAppliedException e)
        {
            return HealthCheckResult.Degraded($"{connections}, but {e.Message}", e);
        }
    }
}
