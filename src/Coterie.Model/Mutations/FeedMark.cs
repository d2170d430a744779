namespace Coterie.Model.Mutations;

/// <summary>Marks a mutation for its table's change feed. A replica that applies the mutation also writes its <see cref="Feeds.PendingRow"/>.</summary>
/// <param name="Feed">The feed's <see cref="Feeds.FeedOptions.Id"/>.</param>
/// <param name="Write">The id of the write, which readers see as <c>feed_id</c>.</param>
public readonly record struct FeedMark(StorageId Feed, Guid Write);
