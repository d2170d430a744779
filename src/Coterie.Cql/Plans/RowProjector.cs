using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Reads;

namespace Coterie.Cql.Plans;

/// <summary>
/// Writes result rows from encoded rows. A row is visible if its marker or any cell is live. A partition with only a live static row gives
/// one row with null clustering and regular columns, unless clustering columns are restricted.
/// </summary>
internal class RowProjector(Projection projection, bool staticAlone, bool onePerPartition, long nowSeconds) : IRowProjector, IRowValues
{
    private static readonly BoundValues NoValues = new();

    private readonly RowSlots? _static = projection.Table.Statics.IsEmpty ? null : new RowSlots(projection, isStatic: true, nowSeconds);
    private readonly RowSlots _row = new(projection, isStatic: false, nowSeconds);
    private readonly (int Start, int Length)[] _clustering = projection.Table.Clustering.IsEmpty ? [] : new (int, int)[projection.Table.Clustering.Length];
    private ArrayBufferWriter<byte>? _clusteringBytes;
    private ArrayBufferWriter<byte>? _compared;

    /// <summary>The row for terms that are evaluated per row. Created lazily, because most statements have none.</summary>
    private CurrentRow? _current;

    /// <summary>Drops rows that were read but do not match the clustering restrictions; null if every row read is known to match.</summary>
    public ClusteringCheck? Check { get; init; }

    /// <summary>The statement's bound values, for terms that are evaluated per row.</summary>
    public BoundValues Bound { get; init; } = NoValues;

    /// <summary>The filters that a row must match.</summary>
    public BoundFilter[] Filters { get; init; } = [];

    public bool IsFiltering => Filters.Length > 0;

    public int RowsExamined { get; private set; }

    private protected Projection Projection => projection;

    private protected bool OnePerPartition => onePerPartition;

    public int Project(PartitionRows partition, int limit, IBufferWriter<byte> destination)
    {
        var staticIsLive = _static is not null && _static.Read(partition.Static);
        var (written, live) = (0, 0);
        var most = OnePerPartition ? Math.Min(limit, 1) : limit;
        for (RowsExamined = 0; RowsExamined < partition.Rows.Count && written < most; RowsExamined++)
        {
            var entry = partition.Rows[RowsExamined];
            if (Check?.Includes(entry.EntryKey.Span) != false && _row.Read(entry.Row))
            {
                live++;
                DecodeClustering(entry.EntryKey.Span);
                if (Matches(partition, entry.Row))
                {
                    if (!TryWriteRow(partition, entry.Row, destination))
                    {
                        return written;
                    }

                    written++;
                }
            }
        }

        if (live == 0 && most > 0 && staticIsLive && staticAlone)
        {
            _row.Read(default);
            Array.Fill(_clustering, (0, -1));
            if (Matches(partition, default) && TryWriteRow(partition, default, destination))
            {
                written++;
            }
        }

        return written;
    }

    public virtual int Finish(IBufferWriter<byte> destination) => 0;

    public virtual GroupPosition? EndOfGroups => null;

    public virtual void BeginGroups(in GroupPosition position, int most)
    {
    }

    private bool Matches(PartitionRows partition, ReadOnlyMemory<byte> row)
    {
        foreach (var filter in Filters)
        {
            if (!TryGet(filter.Place, partition, row, out var value) || !filter.Holds(value))
            {
                return false;
            }
        }

        return true;
    }

    bool IRowValues.TryGet(in Projected place, out ReadOnlySpan<byte> value)
    {
        var bytes = _current!.Operand;
        bytes.ResetWrittenCount();
        WriteColumn(place, _current.Partition!, _current.Row, bytes);
        value = bytes.WrittenSpan[sizeof(int)..];
        return BinaryPrimitives.ReadInt32BigEndian(bytes.WrittenSpan) >= 0;
    }

    /// <summary>Gets a column's value in the current row. Returns false if it is null.</summary>
    private protected bool TryGet(Projected column, PartitionRows partition, ReadOnlyMemory<byte> row, out ReadOnlySpan<byte> value)
    {
        var bytes = _compared ??= new ArrayBufferWriter<byte>(64);
        bytes.ResetWrittenCount();
        WriteColumn(column, partition, row, bytes);
        value = bytes.WrittenSpan[sizeof(int)..];
        return BinaryPrimitives.ReadInt32BigEndian(bytes.WrittenSpan) >= 0;
    }

    /// <summary>The values of several columns in the current row, with null for missing ones.</summary>
    private protected byte[]?[] Values(ImmutableArray<Projected> columns, PartitionRows partition, ReadOnlyMemory<byte> row)
    {
        var values = new byte[]?[columns.Length];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = TryGet(columns[i], partition, row, out var value) ? value.ToArray() : null;
        }

        return values;
    }

    /// <returns>False if there is no room for the row, so that no more rows should be sent.</returns>
    private protected virtual bool TryWriteRow(PartitionRows partition, ReadOnlyMemory<byte> row, IBufferWriter<byte> destination)
    {
        foreach (var column in projection.Columns)
        {
            WriteColumn(column, partition, row, destination);
        }

        return true;
    }

    private protected void WriteColumn(Projected column, PartitionRows partition, ReadOnlyMemory<byte> row, IBufferWriter<byte> destination)
    {
        switch (column.Kind)
        {
            case ProjectedKind.PartitionKey:
                Wire.WriteBytes(destination, CompositeKey.PartAt(partition.PartitionKey.Span, projection.Table.PartitionKey.Length, column.Source));
                break;
            case ProjectedKind.Clustering:
                WriteClustering(column.Source, destination);
                break;
            case ProjectedKind.Value:
                var slots = SlotsOf(column.Source);
                slots.Write(slots == _static ? partition.Static : row, column.Source, destination);
                break;
            case ProjectedKind.WriteTime or ProjectedKind.TimeToLive when projection.Slots[column.Source].Type.IsMultiCell:
                SlotsOf(column.Source).WriteStamps(SlotsOf(column.Source) == _static ? partition.Static : row, column.Source, column.Kind == ProjectedKind.WriteTime, destination);
                break;
            case ProjectedKind.WriteTime when SlotsOf(column.Source).TryGetTimestamp(column.Source, out var microseconds):
                Wire.WriteBigInt(destination, microseconds);
                break;
            case ProjectedKind.TimeToLive when SlotsOf(column.Source).TryGetTimeToLive(column.Source, out var seconds):
                Wire.WriteInt(destination, seconds);
                break;
            case ProjectedKind.Token:
                Wire.WriteBigInt(destination, partition.Token.Value);
                break;
            case ProjectedKind.Function:
                _current ??= new CurrentRow();
                (_current.Partition, _current.Row) = (partition, row);
                Evaluate(projection.Functions[column.Source], this, destination);
                break;
            default:
                Wire.WriteNull(destination);
                break;
        }
    }

    /// <summary>Writes a term's value for a row as [bytes].</summary>
    private protected void Evaluate(BoundTerm term, IRowValues row, IBufferWriter<byte> destination)
    {
        var state = term.Evaluate(new TermContext(Bound) { Row = row }, out var value);
        if (state == ValueState.Set)
        {
            Wire.WriteBytes(destination, value);
        }
        else
        {
            Wire.WriteNull(destination);
        }
    }

    private RowSlots SlotsOf(int slot) => projection.Slots[slot].Kind == Model.Schema.ColumnKind.Static ? _static! : _row;

    private void DecodeClustering(ReadOnlySpan<byte> entryKey)
    {
        if (!projection.NeedsClustering)
        {
            return;
        }

        var bytes = _clusteringBytes ??= new ArrayBufferWriter<byte>(64);
        bytes.ResetWrittenCount();
        var rest = entryKey[1..];
        for (var i = 0; i < _clustering.Length; i++)
        {
            var start = bytes.WrittenCount;
            rest = rest[EntryKey.ReadClustering(projection.Table.Clustering[i], rest, bytes)..];
            _clustering[i] = (start, bytes.WrittenCount - start);
        }
    }

    private void WriteClustering(int position, IBufferWriter<byte> destination)
    {
        var (start, length) = _clustering[position];
        if (length < 0)
        {
            Wire.WriteNull(destination);
        }
        else
        {
            Wire.WriteBytes(destination, _clusteringBytes!.WrittenSpan.Slice(start, length));
        }
    }

    private sealed class CurrentRow
    {
        public PartitionRows? Partition { get; set; }

        public ReadOnlyMemory<byte> Row { get; set; }

        /// <summary>A buffer for the value that a term read last.</summary>
        public ArrayBufferWriter<byte> Operand { get; } = new(64);
    }
}
