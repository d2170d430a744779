namespace Coterie.Clients.Feeds;

/// <summary>What a write did.</summary>
public enum FeedOperation
{
    /// <summary>Wrote a row, which then exists even without values.</summary>
    Insert,

    /// <summary>Wrote or deleted values of a row, or of static columns.</summary>
    Update,

    /// <summary>Deleted a row.</summary>
    Delete,

    /// <summary>Deleted a range of rows.</summary>
    DeleteRange,

    /// <summary>Deleted a partition, or a row of a table without clustering columns.</summary>
    DeletePartition,
}

/// <summary>One change of a table.</summary>
/// <typeparam name="T">The type of the row.</typeparam>
/// <param name="Shard">The shard, from 0.</param>
/// <param name="Number">The position in the shard, from 1. It is the cursor from which to continue.</param>
/// <param name="Id">The write's id. All records of a write have the same, and so does a repeat.</param>
/// <param name="Operation">What the write did.</param>
/// <param name="Timestamp">
/// The write's timestamp, in microseconds since 1970. In a leaderless keyspace, a later record may have an earlier one. In an add-wins table,
/// it is 1 for an insert and 2 for a deletion.
/// </param>
/// <param name="Row">The key and the values that were written. Other columns are null, and other collections empty.</param>
public sealed record FeedRecord<T>(int Shard, long Number, Guid Id, FeedOperation Operation, long Timestamp, T Row);

/// <summary>The records that a shard keeps.</summary>
/// <param name="Shard">The shard, from 0.</param>
/// <param name="Oldest">The number of the oldest record. If none is kept, it is <paramref name="Newest"/> + 1.</param>
/// <param name="Newest">The last number that was given, or 0.</param>
public sealed record FeedShard(int Shard, long Oldest, long Newest);
