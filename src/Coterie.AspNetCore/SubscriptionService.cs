using Coterie.Clients.Events;
using Microsoft.Extensions.Hosting;

namespace Coterie.AspNetCore;

/// <summary>Runs one instance of a subscription for as long as the application runs, with a new scope for each call.</summary>
internal sealed class SubscriptionService<T, THandler>(EventSubscription<T> subscription, IServiceProvider services) : BackgroundService
    where THandler : IEventHandler<T>
{
    /// <summary>"Now", if this instance begins the subscription. It is taken before the host serves its first requests.</summary>
    private readonly DateTimeOffset _began = EventTable.Now(subscription.Time);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await HostedWork.CreateTablesAsync(subscription.Db, subscription.CreateTablesAsync, stoppingToken);
        var handlers = new EventHandlers<T>(
            subscription,
            (stored, stop) => services.InScopeAsync<THandler>(handler => handler.HandleAsync(stored, stop)),
            subscription.OnMarker
                ?? ((marker, stop) => services.InScopeAsync<THandler>(handler => handler.HandleMarkerAsync(marker, stop))),
            ResetAsync);
        await subscription.RunWithAsync(handlers, _began, stoppingToken);
    }

    private async Task ResetAsync(CancellationToken stop)
    {
        await (subscription.Reset?.Invoke(stop) ?? Task.CompletedTask);
        await services.InScopeAsync<THandler>(handler => handler.ResetAsync(stop));
    }
}
