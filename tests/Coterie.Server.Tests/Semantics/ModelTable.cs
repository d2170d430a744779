using Coterie.Model.Keys;

namespace Coterie.Server.Tests.Semantics;

internal enum ModelKind
{
    Plain,
    Expiring,
    Tombstone,
}

internal sealed record ModelCell(long Timestamp, ModelKind Kind, byte[] Value, long ExpiresAt = 0, int TimeToLive = 0) : IComparable<ModelCell>
{
    public bool IsLive(long now) => Kind == ModelKind.Plain || (Kind == ModelKind.Expiring && now < ExpiresAt);

    /// <summary>Compares by "the order of cells" in docs/formats.md.</summary>
    public int CompareTo(ModelCell? other)
    {
        var order = Timestamp.CompareTo(other!.Timestamp);
        order = order != 0 ? order : Kind.CompareTo(other.Kind);
        order = order != 0 ? order : ExpiresAt.CompareTo(other.ExpiresAt);
        order = order != 0 ? order : TimeToLive.CompareTo(other.TimeToLive);
        return order != 0 ? order : Value.AsSpan().SequenceCompareTo(other.Value);
    }
}

/// <summary>One write to a partition. Writes are never merged: a read examines all of them.</summary>
internal abstract record ModelWrite(string RowId);

/// <param name="Row">Null for the static row.</param>
/// <param name="Element">The element's cell path in a multi-cell column, otherwise null.</param>
internal sealed record CellWrite(byte[][]? Row, string Column, byte[]? Element, ModelCell Cell) : ModelWrite(ModelPartition.Id(Row));

internal sealed record MarkerWrite(byte[][] Row, ModelCell Cell) : ModelWrite(ModelPartition.Id(Row));

internal sealed record CollectionDeletion(byte[][]? Row, string Column, long Timestamp) : ModelWrite(ModelPartition.Id(Row));

internal sealed record RowsDeletion(Func<byte[][], bool> Covers, long Timestamp) : ModelWrite("rows");

internal sealed record PartitionDeletion(long Timestamp) : ModelWrite("partition");

/// <summary>One column as a read sees it.</summary>
/// <param name="Cell">The cell of a single-cell column, otherwise null.</param>
/// <param name="Elements">The live elements of a multi-cell column, in the column's order.</param>
internal sealed record SeenColumn(byte[] Value, ModelCell? Cell, List<(byte[] Key, ModelCell Cell)>? Elements);

/// <param name="Key">The clustering values; null for the static row.</param>
internal sealed record SeenRow(byte[][]? Key, bool IsLive, Dictionary<string, SeenColumn> Columns);

internal sealed class ModelPartition(ModelTable table, byte[][] key)
{
    private readonly List<ModelWrite> _writes = [];

    public byte[][] Key { get; } = key;

    public byte[] KeyBytes => Key.Length == 1
        ? Key[0]
        : [.. Key.SelectMany(p => (byte[])[(byte)(p.Length >> 8), (byte)p.Length, .. p, 0])];

    public long Token => Partitioner.TokenOf(KeyBytes).Value;

    public void Add(IEnumerable<ModelWrite> writes) => _writes.AddRange(writes);

    public void Forget(string column) => _writes.RemoveAll(write => write is CellWrite cell && cell.Column == column || write is CollectionDeletion deletion && deletion.Column == column);

    public SeenRow Static(long now)
    {
        var seen = Columns(null, table.Schema.Statics, DeletedAt(null), now);
        return new SeenRow(null, seen.Count > 0, seen);
    }

    /// <summary>The live rows in clustering order.</summary>
    public List<SeenRow> Rows(long now)
    {
        var keys = _writes.Where(w => w is CellWrite { Row: not null } or MarkerWrite).DistinctBy(w => w.RowId)
            .Select(w => w is CellWrite cell ? cell.Row! : ((MarkerWrite)w).Row);
        return [.. keys.Select(k => Row(k, now)).Where(r => r.IsLive).Order(Comparer<SeenRow>.Create((l, r) => CompareRows(l.Key!, r.Key!)))];
    }

    public SeenRow Row(byte[][] row, long now)
    {
        var id = Id(row);
        var deletedAt = DeletedAt(row);
        var seen = Columns(row, table.Schema.Regulars, deletedAt, now);
        var marker = _writes.OfType<MarkerWrite>().Where(w => w.RowId == id && w.Cell.Timestamp > deletedAt).Select(w => w.Cell).Max();
        return new SeenRow(row, seen.Count > 0 || marker?.IsLive(now) == true, seen);
    }

    public int CompareRows(byte[][] left, byte[][] right)
    {
        for (var i = 0; i < Math.Min(left.Length, right.Length); i++)
        {
            var order = ModelValues.Compare(table.Schema.Clustering[i].Shape, left[i], right[i]);
            if (order != 0)
            {
                return table.Schema.Clustering[i].Descending ? -order : order;
            }
        }

        return 0;
    }

    public static string Id(byte[][]? row) => row is null ? "static" : string.Join('|', row.Select(Convert.ToHexString));

    private long DeletedAt(byte[][]? row) => _writes
        .Select(w => w switch
        {
            PartitionDeletion deletion => deletion.Timestamp,
            RowsDeletion rows when row is not null && rows.Covers(row) => rows.Timestamp,
            _ => long.MinValue,
        })
        .DefaultIfEmpty(long.MinValue).Max();

    private Dictionary<string, SeenColumn> Columns(byte[][]? row, IReadOnlyList<ModelColumn> columns, long deletedAt, long now)
    {
        var seen = new Dictionary<string, SeenColumn>();
        var id = Id(row);
        var ofRow = _writes.Where(w => w.RowId == id).ToList();
        foreach (var column in columns)
        {
            var deleted = ofRow.OfType<CollectionDeletion>().Where(d => d.Column == column.Name).Select(d => d.Timestamp).Append(deletedAt).Max();
            var cells = ofRow.OfType<CellWrite>().Where(w => w.Column == column.Name && w.Cell.Timestamp > deleted);
            if (Column(column, cells, now) is { } found)
            {
                seen.Add(column.Name, found);
            }
        }

        return seen;
    }

    private static SeenColumn? Column(ModelColumn column, IEnumerable<CellWrite> cells, long now)
    {
        if (!column.IsMultiCell)
        {
            return cells.Select(c => c.Cell).Max() is { } cell && cell.IsLive(now) ? new SeenColumn(cell.Value, cell, null) : null;
        }

        var elements = cells.GroupBy(c => Convert.ToHexString(c.Element!))
            .Select(g => (Key: g.First().Element!, Cell: g.Select(c => c.Cell).Max()!))
            .Where(e => e.Cell.IsLive(now))
            .Order(Comparer<(byte[] Key, ModelCell Cell)>.Create((l, r) => ModelValues.Compare(column.Shape == Shape.IntSet ? Shape.Int : Shape.Text, l.Key, r.Key)))
            .ToList();
        var parts = column.Shape switch
        {
            Shape.IntList => elements.Select(e => e.Cell.Value),
            Shape.IntSet => elements.Select(e => e.Key),
            _ => elements.SelectMany(e => (byte[][])[e.Key, e.Cell.Value]),
        };
        return elements.Count == 0 ? null : new SeenColumn(ModelValues.Collection(elements.Count, parts), null, elements);
    }
}

/// <summary>The naive oracle: a table that keeps every write.</summary>
internal sealed class ModelTable(ModelSchema schema)
{
    private readonly Dictionary<string, ModelPartition> _partitions = [];

    public ModelSchema Schema { get; private set; } = schema;

    public IEnumerable<ModelPartition> All => _partitions.Values;

    public ModelPartition Partition(byte[][] key)
    {
        var id = ModelPartition.Id(key);
        return _partitions.TryGetValue(id, out var found) ? found : _partitions[id] = new ModelPartition(this, key);
    }

    /// <summary>Drops a column. Its data stays gone even if a column of the same name is added later.</summary>
    public void Drop(ModelColumn column)
    {
        Schema = Schema.With([.. Schema.Columns.Where(one => one != column)]);
        foreach (var partition in All)
        {
            partition.Forget(column.Name);
        }
    }

    public void Add(ModelColumn column) => Schema = Schema.With([.. Schema.Columns, column]);
}
