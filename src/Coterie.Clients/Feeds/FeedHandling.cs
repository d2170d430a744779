namespace Coterie.Clients.Feeds;

internal delegate Task BatchHandler<T>(ArraySegment<FeedRecord<T>> records, CancellationToken stop);

/// <summary>Passes a shard's records to a handler, until it is stopped or fails.</summary>
internal delegate Task ShardFollower<T>(BatchHandler<T> handle, CancellationToken stop);

/// <summary>
/// Runs for as long as an instance holds a shard's lease, and calls the follower to receive the shard's records. It may keep state for that
/// long.
/// </summary>
internal delegate Task ShardHolder<T>(int shard, ShardFollower<T> follow, CancellationToken stop);

/// <summary>The application's code for one run of a processor. A handler of single records has batches of one.</summary>
/// <param name="Rebuild">Null if the processor cannot start again from the table.</param>
internal sealed record FeedHandling<T>(
    ShardHolder<T> Hold,
    int BatchSize,
    Func<IAsyncEnumerable<T>, CancellationToken, Task>? Rebuild,
    FeedFailurePolicy OnFailure)
{
    /// <summary>Uses one handler for all shards.</summary>
    public FeedHandling(
        BatchHandler<T> handle, int batchSize, Func<IAsyncEnumerable<T>, CancellationToken, Task>? rebuild, FeedFailurePolicy onFailure)
        : this((_, follow, stop) => follow(handle, stop), batchSize, rebuild, onFailure)
    {
    }
}
