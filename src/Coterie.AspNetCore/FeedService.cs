using System.Diagnostics.CodeAnalysis;
using Coterie.Clients.Feeds;
using Coterie.Clients.Mapping;
using Microsoft.Extensions.Hosting;

namespace Coterie.AspNetCore;

/// <summary>Runs one instance of a feed processor for as long as the application runs, with a new scope for each call.</summary>
internal sealed class FeedService<[DynamicallyAccessedMembers(TypeShape.Members)] T, THandler>(
    FeedProcessor<T> processor, IServiceProvider services) : BackgroundService
    where THandler : IFeedBatchHandler<T>
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await HostedWork.CreateTablesAsync(processor.Feed.Db, processor.CreateTableAsync, stoppingToken);
        var handling = new FeedHandling<T>(
            (records, stop) => services.InScopeAsync<THandler>(handler => handler.HandleBatchAsync(records, stop)),
            typeof(THandler).IsAssignableTo(typeof(IFeedHandler<T>)) ? 1 : processor.BatchSize,
            processor.RebuilderOf(typeof(THandler).IsAssignableTo(typeof(IFeedProjection<T>)) ? RebuildAsync : processor.Rebuild),
            processor.OnFailure ?? FeedFailurePolicy.Retry);
        await processor.RunWithAsync(handling, stoppingToken);
    }

    private Task RebuildAsync(IAsyncEnumerable<T> rows, CancellationToken stop) =>
        services.InScopeAsync<THandler>(handler => ((IFeedProjection<T>)handler).RebuildAsync(rows, stop));
}
