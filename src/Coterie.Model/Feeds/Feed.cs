using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Model.Feeds;

/// <summary>
/// A table's change feed: two hidden tables that store it, and two read-only tables that show it. All four are derived from the table, so
/// they follow its columns, its drop and its undrop. A DynamoDB stream is a feed without the read-only tables. See
/// docs/decisions/0033-change-feed.md.
/// </summary>
public sealed class Feed
{
    /// <summary>The hidden tables' longest grace period. Every write leaves a tombstone, so they should be swept soon.</summary>
    private static readonly TimeSpan GraceMax = TimeSpan.FromMinutes(10);

    private FeedRecords? _records;
    private TableSchema? _shards;

    /// <param name="infix">Tells the hidden tables from those of the table's other feeds.</param>
    internal Feed(TableSchema table, FeedOptions options, string infix = "")
    {
        (Table, Options) = (table, options);

        // With max_ttl, time moves the hidden tables' horizons too, although pending rows and positions never expire. A pending row's
        // tombstone stays for max_ttl, so that a shorter outage repeats no record. The log has no deletions to protect.
        var maxTtl = table.Options.MaxTimeToLiveSeconds;
        Pending = Derive($"{infix}:pending", options.Id, [.. table.PartitionKey.Select(Numbered), .. PendingRow.Columns], maxTtl);
        Log = Derive(
            $"{infix}:log", new StorageId(options.Id.Value + 1), FeedLogKeys.Columns, Math.Min(maxTtl, (int)GraceMax.TotalSeconds));

        static ColumnSchema Numbered(ColumnSchema column) => column with { Name = $"key{column.Position + 1}" };
    }

    public TableSchema Table { get; }

    public FeedOptions Options { get; }

    /// <summary>The hidden table of writes that have no numbers yet (<see cref="PendingRow"/>).</summary>
    public TableSchema Pending { get; }

    /// <summary>The hidden table of numbered writes (<see cref="FeedLogKeys"/>).</summary>
    public TableSchema Log { get; }

    /// <summary>The read-only table <c>TABLE_feed</c>.</summary>
    public FeedRecords Records => _records ??= new FeedRecords(this);

    /// <summary>The read-only table <c>TABLE_feed_shards</c>, with each shard's oldest and newest number.</summary>
    public TableSchema Shards => _shards ??= Derive(FeedNames.ShardsSuffix, Log.StorageId, FeedNames.ShardColumns);

    /// <summary>The feeds and streams of the tables that are not dropped, including those that are turned off.</summary>
    public static IEnumerable<Feed> AllOf(ClusterMetadata metadata) =>
        metadata.Keyspaces.Values.SelectMany(static keyspace => keyspace.Tables.Values).SelectMany(static table => table.Feeds);

    /// <summary>Finds one of the two read-only tables of a feed by its name; null if there is none.</summary>
    public static TableSchema? ViewNamed(KeyspaceSchema keyspace, string name)
    {
        return Of(FeedNames.RecordsSuffix)?.Records.Schema ?? Of(FeedNames.ShardsSuffix)?.Shards;

        Feed? Of(string suffix) =>
            name.EndsWith(suffix, StringComparison.Ordinal) ? keyspace.Tables.GetValueOrDefault(name[..^suffix.Length])?.Feed : null;
    }

    /// <summary>The shard of a partition. Shards divide the tokens into equal ranges, whatever the ring is.</summary>
    public int ShardOf(Token token) => ShardOf(token, Options.Shards);

    /// <inheritdoc cref="ShardOf(Token)"/>
    public static int ShardOf(Token token, int shards) => (int)Math.BigMul((ulong)(token.Value ^ long.MinValue), (ulong)shards, out _);

    /// <summary>The tokens of a shard: those above <c>After</c>, up to <c>Last</c>.</summary>
    public (Token After, Token Last) TokensOf(int shard) => TokensOf(shard, Options.Shards);

    /// <inheritdoc cref="TokensOf(int)"/>
    public static (Token After, Token Last) TokensOf(int shard, int shards) =>
        (shard == 0 ? Token.Minimum : LastOf(shard - 1, shards), LastOf(shard, shards));

    internal TableSchema Derive(string suffix, StorageId storageId, ImmutableArray<ColumnSchema> columns, int maxTtl = 0)
    {
        var id = new Guid(XxHash128.Hash([.. Table.Id.ToByteArray(bigEndian: true), .. Encoding.UTF8.GetBytes(suffix)]), bigEndian: true);
        var options = new TableOptions
        {
            GcGrace = Table.Options.GcGrace < GraceMax ? Table.Options.GcGrace : GraceMax,
            MaxTimeToLiveSeconds = maxTtl,
        };
        return new TableSchema(Table.Keyspace, Table.Name + suffix, id, storageId, columns, options) { PartOf = this };
    }

    private static Token LastOf(int shard, int shards) =>
        new((long)(ulong)((((UInt128)(shard + 1) << 64) - 1) / (uint)shards) ^ long.MinValue);
}
