using Coterie.Clients;
using Coterie.Clients.Events;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspNetCore;

/// <summary>
/// A health check that reports Degraded while a subscription has parked streams on any instance, or while the list of parked streams cannot
/// be read.
/// </summary>
internal sealed class ParkedStreamsCheck<T>(EventSubscription<T> subscription) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            return await subscription.ParkedAsync(cancellationToken).CountAsync(cancellationToken) is > 0 and var count
                ? HealthCheckResult.Degraded($"The subscription {subscription.Name} has parked streams: {count}")
                : HealthCheckResult.Healthy();
        }
        catch (CoterieException e)
        {
            return HealthCheckResult.Degraded($"The parked streams of {subscription.Name} cannot be read. {e.Message}", e);
        }
    }
}
