namespace Coterie.Clients.Feeds;

internal delegate Task BatchHandler<T>(ArraySegment<FeedRecord<T>> records, CancellationToken stop);

/// <summary>The application's code for one run of a processor. A handler of single records has batches of one.</summary>
/// <param name="Rebuild">Null if the processor cannot start again from the table.</param>
internal sealed record FeedHandling<T>(
    BatchHandler<T> Handle,
    int BatchSize,
    Func<IAsyncEnumerable<T>, CancellationToken, Task>? Rebuild,
    FeedFailurePolicy OnFailure);
