using System.Diagnostics.CodeAnalysis;
using Coterie.Clients;
using Coterie.Clients.Feeds;
using Coterie.Clients.Mapping;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coterie.AspNetCore;

/// <summary>Runs one instance of a feed processor for as long as the application runs, with a new scope for each call.</summary>
internal sealed class FeedService<[DynamicallyAccessedMembers(TypeShape.Members)] T, THandler>(
    FeedProcessor<T> processor, IServiceProvider services) : BackgroundService
    where THandler : IFeedBatchHandler<T>
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await processor.Feed.Db.RetryAsync(() => TryCreateTablesAsync(stoppingToken), stoppingToken);
        var handling = new FeedHandling<T>(
            (records, stop) => InScopeAsync(handler => handler.HandleBatchAsync(records, stop)),
            typeof(THandler).IsAssignableTo(typeof(IFeedHandler<T>)) ? 1 : processor.BatchSize,
            typeof(THandler).IsAssignableTo(typeof(IFeedProjection<T>)) ? RebuildAsync : processor.Rebuild,
            processor.OnFailure ?? FeedFailurePolicy.Retry);
        await processor.RunWithAsync(handling, stoppingToken);
    }

    private async Task<bool> TryCreateTablesAsync(CancellationToken stop)
    {
        try
        {
            await processor.CreateTableAsync(stop);
            return true;
        }
        catch (InvalidRequestException e) when (e.ServerError?.CodeName == "Unauthorized")
        {
            // The tables may exist. If they do not, the processor says so.
            return false;
        }
    }

    private Task RebuildAsync(IAsyncEnumerable<T> rows, CancellationToken stop) =>
        InScopeAsync(handler => ((IFeedProjection<T>)handler).RebuildAsync(rows, stop));

    private async Task InScopeAsync(Func<THandler, Task> call)
    {
        await using var scope = services.CreateAsyncScope();
        await call(scope.ServiceProvider.GetRequiredService<THandler>());
    }
}
