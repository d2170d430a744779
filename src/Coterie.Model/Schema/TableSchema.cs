using System.Collections.Frozen;
using System.Collections.Immutable;
using Coterie.Model.Feeds;
using Coterie.Model.Items;
using Coterie.Model.Mutations;
using Coterie.Model.Types;

namespace Coterie.Model.Schema;

/// <summary>
/// One table, immutable. <see cref="Columns"/> holds all columns: partition key by position, clustering by position, then static and
/// regular by name, the order in which <c>SELECT *</c> returns them.
/// </summary>
public sealed class TableSchema
{
    private readonly Dictionary<string, ColumnSchema> _byName;
    private readonly bool[] _isDropped;

    public TableSchema(
        string keyspace, string name, Guid id, StorageId storageId, ImmutableArray<ColumnSchema> columns, TableOptions options,
            ImmutableSortedDictionary<string, DroppedColumn>? dropped = null,
            ImmutableSortedDictionary<string, IndexSchema>? indexes = null)
    {
        Indexes = indexes ?? NoIndexes;
        Dropped = dropped ?? NothingDropped;
        Keyspace = keyspace;
        Name = name;
        Id = id;
        StorageId = storageId;
        Options = options;
        PartitionKey = [.. columns.Where(c => c.Kind == ColumnKind.PartitionKey).OrderBy(c => c.Position)];
        Clustering = [.. columns.Where(c => c.Kind == ColumnKind.Clustering).OrderBy(c => c.Position)];
        Statics = [.. columns.Where(c => c.Kind == ColumnKind.Static).OrderBy(c => c.Name, StringComparer.Ordinal)];
        Regulars = [.. columns.Where(c => c.Kind == ColumnKind.Regular).OrderBy(c => c.Name, StringComparer.Ordinal)];
        Columns = [.. PartitionKey, .. Clustering, .. Statics, .. Regulars];
        _byName = Columns.ToDictionary(c => c.Name, StringComparer.Ordinal);
        _isDropped = DroppedById();
        Lists = Columns.Where(static column => column.Type is ListType { IsMultiCell: true }).Select(static column => column.Id).ToFrozenSet();
        CanBeHeld = Statics.Concat(Regulars).All(static column => column.Id != PartitionIntent.Column);
        IsCounter = Statics.Concat(Regulars).Any(static column => column.IsCounter) || Dropped.Values.Any(static column => column.Type is CounterType);
        Feed = options.Feed is { } feed ? new Feed(this, feed) : null;
        Feeds = options.Items is ItemTable items ? [.. items.Streams.Select(stream => new Feed(this, stream.Feed, $":stream{stream.Feed.Id.Value}"))]
            : Feed is null ? []
            : [Feed];
    }

    public string Keyspace { get; }

    public string Name { get; }

    /// <summary>The id that drivers see in <c>system_schema.tables</c>. Survives TRUNCATE.</summary>
    public Guid Id { get; }

    /// <summary>The id under which the table's data is stored. TRUNCATE changes it.</summary>
    public StorageId StorageId { get; }

    public TableOptions Options { get; }

    public ImmutableArray<ColumnSchema> Columns { get; }

    public ImmutableArray<ColumnSchema> PartitionKey { get; }

    public ImmutableArray<ColumnSchema> Clustering { get; }

    public ImmutableArray<ColumnSchema> Statics { get; }

    public ImmutableArray<ColumnSchema> Regulars { get; }

    /// <summary>The non-frozen list columns, whose elements are ordered by timestamp.</summary>
    public FrozenSet<ColumnId> Lists { get; }

    /// <summary>Whether this is a counter table: it has or had non-key columns, and all of them are counters.</summary>
    public bool IsCounter { get; }

    /// <summary>Whether this is an <see cref="AddWins"/> table.</summary>
    public bool IsAddWins => Options.Conflicts == ConflictRule.AddWins;

    public bool SweepsEarly => Options.SweepExpired == ExpirySweep.Early;

    /// <summary>The table's change feed, even if it is turned off; null if it has never had one.</summary>
    public Feed? Feed { get; }

    /// <summary>The <see cref="Feed"/> of a CQL table, or the feed of each of a DynamoDB table's streams.</summary>
    public ImmutableArray<Feed> Feeds { get; }

    /// <summary>The feed that this table is derived from; null for a table of the metadata.</summary>
    public Feed? PartOf { get; init; }

    /// <summary>The name under which permissions, repairs and reports know the table: for a part of a feed, that of the feed's table.</summary>
    public string OwnerName => PartOf?.Table.Name ?? Name;

    /// <summary>Whether the column id reserved for write intents is free. False only once 65,536 columns have been added.</summary>
    public bool CanBeHeld { get; }

    /// <summary>The source of write timestamps. Always the server for counter tables, since replicas timestamp their own sums.</summary>
    public TimestampSource Timestamps => IsCounter ? TimestampSource.Server : Options.Timestamps;

    /// <summary>The dropped columns, by name.</summary>
    public ImmutableSortedDictionary<string, DroppedColumn> Dropped { get; }

    /// <summary>The secondary indexes, by name.</summary>
    public ImmutableSortedDictionary<string, IndexSchema> Indexes { get; }

    private static ImmutableSortedDictionary<string, IndexSchema> NoIndexes { get; } = ImmutableSortedDictionary.Create<string, IndexSchema>(StringComparer.Ordinal);

    private static ImmutableSortedDictionary<string, DroppedColumn> NothingDropped { get; } = ImmutableSortedDictionary.Create<string, DroppedColumn>(StringComparer.Ordinal);

    public ColumnSchema? Column(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The error for a column that the table lacks. It quotes the name as CQL would, which shows a mistake in its case.</summary>
    public string UndefinedColumn(string name) => $"Undefined column name {Quoted.Of(CqlText.Name(name))} in table {Keyspace}.{Name}";

    /// <summary>Whether the id is a dropped column's or a write intent's. Such cells are ignored and keep no row alive.</summary>
    public bool IsDropped(ColumnId column) => column.Value < _isDropped.Length ? _isDropped[column.Value] : column == PartitionIntent.Column && CanBeHeld;

    public TableSchema WithName(string name) => new(Keyspace, name, Id, StorageId, Columns, Options, Dropped, Indexes);

    /// <summary>Copies the table, including its user-defined types, under another keyspace name and table name.</summary>
    public TableSchema WithName(string keyspace, string name)
    {
        var columns = Columns.Select(column => column with { Type = column.Type.In(keyspace) });
        var dropped = Dropped.SetItems(Dropped.Select(pair => KeyValuePair.Create(pair.Key, pair.Value with { Type = pair.Value.Type.In(keyspace) })));
        return new TableSchema(keyspace, name, Id, StorageId, [.. columns], Options, dropped, Indexes);
    }

    public TableSchema WithId(Guid id) => new(Keyspace, Name, id, StorageId, Columns, Options, Dropped, Indexes);

    public TableSchema WithStorageId(StorageId storageId) => new(Keyspace, Name, Id, storageId, Columns, Options, Dropped, Indexes);

    public TableSchema WithColumns(ImmutableArray<ColumnSchema> columns, ImmutableSortedDictionary<string, DroppedColumn> dropped) =>
        new(Keyspace, Name, Id, StorageId, columns, Options, dropped, Indexes);

    /// <summary>Returns the table with a user-defined type updated, or the same instance if no column uses the type.</summary>
    public TableSchema With(UserType changed) => Columns.Any(column => !ReferenceEquals(column.Type.With(changed), column.Type))
        ? WithColumns([.. Columns.Select(column => column with { Type = column.Type.With(changed) })], Dropped)
        : this;

    public TableSchema WithOptions(TableOptions options) => new(Keyspace, Name, Id, StorageId, Columns, options, Dropped, Indexes);

    public TableSchema WithIndexes(ImmutableSortedDictionary<string, IndexSchema> indexes) => new(Keyspace, Name, Id, StorageId, Columns, Options, Dropped, indexes);

    /// <summary>Builds a lookup of dropped column ids; empty if no column was dropped.</summary>
    private bool[] DroppedById()
    {
        if (Dropped.IsEmpty)
        {
            return [];
        }

        // Dropped lists only the last column of each name. But ids are assigned without gaps, so every lower id that is not in use was dropped too.
        var isDropped = new bool[Dropped.Values.Max(static column => column.Id.Value) + 1];
        Array.Fill(isDropped, true);
        foreach (var column in Statics.Concat(Regulars).Where(column => column.Id.Value < isDropped.Length))
        {
            isDropped[column.Id.Value] = false;
        }

        return isDropped;
    }
}
