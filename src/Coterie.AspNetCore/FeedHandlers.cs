using Coterie.Clients.Feeds;

namespace Coterie.AspNetCore;

/// <summary>Handles a feed's records in batches. Each call has its own scope of services, and must be safe to repeat.</summary>
/// <typeparam name="T">The type of the rows.</typeparam>
public interface IFeedBatchHandler<T>
{
    /// <summary>Handles consecutive records of one shard.</summary>
    Task HandleBatchAsync(IReadOnlyList<FeedRecord<T>> records, CancellationToken cancellationToken);
}

/// <summary>Handles a feed's records one at a time. Each call has its own scope of services, and must be safe to repeat.</summary>
/// <typeparam name="T">The type of the rows.</typeparam>
public interface IFeedHandler<T> : IFeedBatchHandler<T>
{
    /// <summary>Handles one record.</summary>
    Task HandleAsync(FeedRecord<T> record, CancellationToken cancellationToken);

    async Task IFeedBatchHandler<T>.HandleBatchAsync(IReadOnlyList<FeedRecord<T>> records, CancellationToken cancellationToken)
    {
        foreach (var record in records)
        {
            await HandleAsync(record, cancellationToken);
        }
    }
}

/// <summary>A handler that builds its state from the table's rows: on its first start, and again after each break in the feed.</summary>
/// <typeparam name="T">The type of the rows.</typeparam>
public interface IFeedProjection<T>
{
    /// <inheritdoc cref="FeedProcessor{T}.Rebuild"/>
    Task RebuildAsync(IAsyncEnumerable<T> rows, CancellationToken cancellationToken);
}
