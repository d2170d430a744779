namespace Coterie.Clients.Feeds;

/// <summary>The application's code for one run of a processor. A handler of single records has batches of one.</summary>
/// <param name="Rebuild">Null if the processor cannot start again from the table.</param>
internal sealed record FeedHandling<T>(
    Func<IReadOnlyList<FeedRecord<T>>, CancellationToken, Task> Handle,
    int BatchSize,
    Func<IAsyncEnumerable<T>, CancellationToken, Task>? Rebuild,
    FeedFailurePolicy OnFailure);
