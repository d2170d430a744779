namespace Coterie.Clients.Feeds;

internal delegate Task BatchHandler<T>(ArraySegment<FeedRecord<T>> records, CancellationToken stop);

/// <summary>Makes up for a shard's expired records from the table. Returns the cursor to continue from; null if it cannot.</summary>
internal delegate Task<long?> ExpiryHandler(Guid tableId, CancellationToken stop);

/// <summary>Starts again from the table. Returns the cursor of each shard from before the table was read.</summary>
internal delegate Task<IReadOnlyList<long>> Rebuilder(Guid tableId, CancellationToken stop);

/// <summary>Passes a shard's records to a handler, until it is stopped or fails.</summary>
internal delegate Task ShardFollower<T>(BatchHandler<T> handle, ExpiryHandler? catchUp, CancellationToken stop);

/// <summary>
/// Runs for as long as an instance holds a shard's lease, and calls the follower to receive the shard's records. It may keep state for that
/// long.
/// </summary>
internal delegate Task ShardHolder<T>(int shard, ShardFollower<T> follow, CancellationToken stop);

/// <summary>The application's code for one run of a processor. A handler of single records has batches of one.</summary>
/// <param name="Rebuild">Null if the processor cannot start again from the table.</param>
internal sealed record FeedHandling<T>(ShardHolder<T> Hold, int BatchSize, Rebuilder? Rebuild, FeedFailurePolicy OnFailure)
{
    /// <summary>Uses one handler for all shards.</summary>
    public FeedHandling(BatchHandler<T> handle, int batchSize, Rebuilder? rebuild, FeedFailurePolicy onFailure)
        : this((_, follow, stop) => follow(handle, catchUp: null, stop), batchSize, rebuild, onFailure)
    {
    }
}
