using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Replica.Tables;

/// <summary>
/// One secondary index of a table. An entry's key is the index's storage id (4 bytes, big endian), the indexed value in key encoding, and
/// the row's key without the table. Its value is the length of that last part (4 bytes, big endian). So the rows with one value are
/// adjacent, in table order.
/// </summary>
internal sealed class IndexedColumn
{
    public const int IdBytes = sizeof(uint);

    /// <summary>Longer values are truncated in the key. That is safe, because every match is checked against the row.</summary>
    private const int ValueBytesMax = 1_024;

    private readonly ColumnSchema? _key;
    private readonly ColumnSchema? _value;

    public IndexedColumn(TableSchema table, IndexSchema index)
    {
        var column = Column = table.Column(index.Column)!;
        Target = index.Target;
        Id = index.StorageId;
        (_key, _value) = (index.Target, column.Type) switch
        {
            (IndexTarget.Keys, MapType map) => (null, As(map.Key)),
            (IndexTarget.Entries, MapType map) => (As(map.Key), As(map.Value)),
            (IndexTarget.Values, MapType map) => (null, As(map.Value)),
            (IndexTarget.Values, SetType set) => (null, As(set.Element)),
            (IndexTarget.Values, ListType list) => (null, As(list.Element)),
            _ => ((ColumnSchema?)null, As(column.Type)),
        };
    }

    public StorageId Id { get; }

    public ColumnSchema Column { get; }

    public IndexTarget Target { get; }

    /// <summary>Whether the index covers a collection's elements rather than its whole value.</summary>
    public bool IsOfElements => Column.Type is CollectionType && Target != IndexTarget.Full;

    /// <summary>Whether entries are stored: the values must have a byte order, and the column must not be static.</summary>
    public bool IsKept => Column.Kind != ColumnKind.Static && _value!.Type.AllowedInKey && _key?.Type.AllowedInKey != false;

    /// <summary>Whether the index finds every row that passes the filter.</summary>
    public bool Answers(RowFilter test) => test.IsAnsweredBy(Column, Target);

    /// <exception cref="MalformedDataException">
    /// The key or value is invalid for its type. Range ends need not be valid: a text prefix's upper bound is not text.
    /// </exception>
    public void Validate(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _key?.Type.Validate(key);
        _value!.Type.Validate(value);
    }

    /// <summary>Writes the key prefix that all entries for a value share.</summary>
    /// <param name="key">The map entry's key; otherwise empty.</param>
    public void WriteValue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, PooledBuffer destination)
    {
        destination.Truncate(0);
        BinaryPrimitives.WriteUInt32BigEndian(destination.GetSpan(IdBytes), Id.Value);
        destination.Advance(IdBytes);
        if (_key is not null)
        {
            Write(_key, key, destination);
        }

        Write(_value!, value, destination);
        destination.Truncate(Math.Min(destination.Length, IdBytes + ValueBytesMax));
    }

    private static ColumnSchema As(CqlType type) => new("", ColumnKind.Clustering, type.AsFrozen(), 0, false, default);

    /// <summary>Writes a value in normal form, so that equal values (such as 1.0 and 1.00) have equal bytes.</summary>
    private static void Write(ColumnSchema column, ReadOnlySpan<byte> value, PooledBuffer destination)
    {
        EntryKey.WriteClustering(column, column.Type.HasNormalForm && !value.IsEmpty ? column.Type.Normalize(value) : value, destination);
        destination.Truncate(destination.Length - (value.IsEmpty ? 0 : column.Type.SpellingBytes));
    }
}
