using Coterie.Clients;
using Coterie.Clients.Events;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspNetCore;

/// <summary>
/// A health check that reports Degraded while a subscription has parked streams or too much lag on any instance, or while its status cannot
/// be read.
/// </summary>
internal sealed class SubscriptionCheck<T>(EventSubscription<T> subscription) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            var status = await subscription.StatusAsync(cancellationToken);
            var data = new Dictionary<string, object> { ["parked"] = status.ParkedStreams, ["rebuildProgress"] = status.RebuildProgress };
            if (status.Lag is { } lag)
            {
                data["lagSeconds"] = lag.TotalSeconds;
            }

            return ProblemOf(status) is { } problem
                ? HealthCheckResult.Degraded($"The subscription {subscription.Name} {problem}", data: data)
                : HealthCheckResult.Healthy(data: data);
        }
        catch (CoterieException e)
        {
            return HealthCheckResult.Degraded($"The status of the subscription {subscription.Name} cannot be read. {e.Message}", e);
        }
    }

    private string? ProblemOf(SubscriptionStatus status) => status switch
    {
        { ParkedStreams: > 0 } => $"has parked streams: {status.ParkedStreams}",
        _ when status.Lag <= subscription.MaxLag => null,
        { IsRebuilding: true } => $"has rebuilt {(int)(100 * status.RebuildProgress)}% of its streams",
        { Lag: { } lag } => $"is {(long)lag.TotalSeconds} s behind",
        _ => "is behind the records that the feed keeps, or at a break, or the feed is off",
    };
}
