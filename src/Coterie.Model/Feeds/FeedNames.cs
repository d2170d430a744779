using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Feeds;

/// <summary>
/// The names of a feed's read-only tables and of their own columns. docs/guide/feed/records.md says what each column holds.
/// </summary>
public static class FeedNames
{
    public const string RecordsSuffix = "_feed";
    public const string ShardsSuffix = "_feed_shards";

    /// <summary>The start of every column name that a feed adds.</summary>
    public const string Prefix = "feed_";

    public const string Shard = "feed_shard";
    public const string Sequence = "feed_seq";
    public const string Id = "feed_id";
    public const string Operation = "feed_op";
    public const string Timestamp = "feed_timestamp";
    public const string TableId = "feed_table_id";
    public const string Oldest = "oldest";
    public const string Newest = "newest";

    internal static ColumnSchema ShardColumn { get; } = new(Shard, ColumnKind.PartitionKey, NativeType.Int, 0, false, default);

    internal static ImmutableArray<ColumnSchema> ShardColumns { get; } =
    [
        ShardColumn,
        new(Newest, ColumnKind.Regular, NativeType.BigInt, 0, false, new(0)),
        new(Oldest, ColumnKind.Regular, NativeType.BigInt, 0, false, new(1)),
    ];
}
