using System.Collections.Frozen;
using System.Collections.Immutable;
using Coterie.Model.Ids;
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
        string keyspace, string name, Guid id, StorageId storageId, ImmutableArray<ColumnSchema> columns, TableOptions options, ImmutableSortedDictionary<string, DroppedColumn>? dropped = null, ImmutableSortedDictionary<string, IndexSchema>? indexes = null)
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
        CanBeHeld = Statics.Concat(Regulars).All(static column => column.Id != PartitionHold.Column);
        IsCounter = Statics.Concat(Regulars).Any(static column => column.IsCounter) || Dropped.Values.Any(static column => column.Type is CounterType);
    }

    public string Keyspace { get; }

    public string Name { get; }

    /// <summary>The id that drivers see in <c>system_schema.tables</c>. Survives TRUNCATE.</summary>
    public Guid Id { get; }

    /// <summary>What the data is filed under. Changes with TRUNCATE.</summary>
    public StorageId StorageId { get; }

    public TableOptions Options { get; }

    public ImmutableArray<ColumnSchema> Columns { get; }

    public ImmutableArray<ColumnSchema> PartitionKey { get; }

    public ImmutableArray<ColumnSchema> Clustering { get; }

    public ImmutableArray<ColumnSchema> Statics { get; }

    public ImmutableArray<ColumnSchema> Regulars { get; }

    /// <summary>The columns that are lists of many cells: their elements have their places by their timestamps.</summary>
    public FrozenSet<ColumnId> Lists { get; }

    /// <summary>All columns beside the key are counters, and there are some, or have been.</summary>
    public bool IsCounter { get; }

    /// <summary>False only after 65,536 columns were added in its life: the last has the id that holds need.</summary>
    public bool CanBeHeld { get; }

    /// <summary>Whose clock orders what is written: of counters always the nodes', which stamp their sums.</summary>
    public TimestampSource Timestamps => IsCounter ? TimestampSource.Server : Options.Timestamps;

    /// <summary>Columns that there were, by name.</summary>
    public ImmutableSortedDictionary<string, DroppedColumn> Dropped { get; }

    /// <summary>By name.</summary>
    public ImmutableSortedDictionary<string, IndexSchema> Indexes { get; }

    private static ImmutableSortedDictionary<string, IndexSchema> NoIndexes { get; } = ImmutableSortedDictionary.Create<string, IndexSchema>(StringComparer.Ordinal);

    private static ImmutableSortedDictionary<string, DroppedColumn> NothingDropped { get; } = ImmutableSortedDictionary.Create<string, DroppedColumn>(StringComparer.Ordinal);

    public ColumnSchema? Column(string name) => _byName.GetValueOrDefault(name);

    /// <summary>There was a column of this id, and there is none any more; or it is that of a batch's hold. A cell of it says nothing, not even that its row is alive.</summary>
    public bool IsDropped(ColumnId column) => column.Value < _isDropped.Length ? _isDropped[column.Value] : column == PartitionHold.Column && CanBeHeld;

    public TableSchema WithName(string name) => new(Keyspace, name, Id, StorageId, Columns, Options, Dropped, Indexes);

    /// <summary>The same in a keyspace that has another name, with all its types.</summary>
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

    /// <summary>The same with a user-defined type as it is now; itself if it has no column of it.</summary>
    public TableSchema With(UserType changed) => Columns.Any(column => !ReferenceEquals(column.Type.With(changed), column.Type))
        ? WithColumns([.. Columns.Select(column => column with { Type = column.Type.With(changed) })], Dropped)
        : this;

    public TableSchema WithOptions(TableOptions options) => new(Keyspace, Name, Id, StorageId, Columns, options, Dropped, Indexes);

    public TableSchema WithIndexes(ImmutableSortedDictionary<string, IndexSchema> indexes) => new(Keyspace, Name, Id, StorageId, Columns, Options, Dropped, indexes);

    /// <summary>Empty if nothing was dropped.</summary>
    private bool[] DroppedById()
    {
        if (Dropped.IsEmpty)
        {
            return [];
        }

        // What was dropped before another of its name is not listed any more. All ids up to the greatest were given to some column.
        var isDropped = new bool[Dropped.Values.Max(static column => column.Id.Value) + 1];
        Array.Fill(isDropped, true);
        foreach (var column in Statics.Concat(Regulars).Where(column => column.Id.Value < isDropped.Length))
        {
            isDropped[column.Id.Value] = false;
        }

        return isDropped;
    }
}
