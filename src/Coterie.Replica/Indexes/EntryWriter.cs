using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Replica.Tables;
using Coterie.Storage;

namespace Coterie.Replica.Indexes;

/// <summary>Computes the secondary index entries for a row or a write to it. Not thread-safe.</summary>
internal sealed class EntryWriter
{
    /// <summary>A time at which no cell has expired. Used to index all cells, since clocks differ and each reader decides expiry by its own clock.</summary>
    public const long Always = 0;

    private readonly PooledBuffer _entry = new();
    private readonly PooledBuffer _partitionKey = new();
    private readonly byte[] _length = new byte[sizeof(int)];
    private (TableSchema Table, KeyParts Parts)? _keys;

    /// <param name="key">The row's data key.</param>
    /// <param name="nowSeconds">Cells that have expired by this time get no entry.</param>
    public void Write(TableIndexes indexes, ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, long nowSeconds, StorageBatch destination)
    {
        _partitionKey.Truncate(0);
        var entryKey = key[DataKey.Read(key, out _, out _, _partitionKey)..];
        var kind = (EntryKind)entryKey[0];
        if (kind is not (EntryKind.Row or EntryKind.Static))
        {
            return;
        }

        var place = key[IndexedColumn.IdBytes..];
        BinaryPrimitives.WriteInt32BigEndian(_length, place.Length);
        var cells = new RowReader(row);
        while (cells.MoveNext())
        {
            if (cells.Part == RowPart.Collection || !cells.Cell.IsLive(nowSeconds))
            {
                continue;
            }

            foreach (var index in indexes.Columns)
            {
                if (index.Column.Kind == ColumnKind.Regular && index.Column.Id == cells.Column && kind == EntryKind.Row)
                {
                    AddCell(index, cells, place, destination);
                }
            }
        }

        AddKeys(indexes, entryKey, kind, place, destination);
    }

    private void AddCell(IndexedColumn index, in RowReader cells, ReadOnlySpan<byte> place, StorageBatch destination)
    {
        var value = cells.Cell.Value;
        if (cells.Part == RowPart.Element)
        {
            AddElement(index, cells.ElementKey, value, place, destination);
        }
        else if (!index.IsOfElements)
        {
            Add(index, [], value, place, destination);
        }
        else
        {
            var isMap = index.Column.Type is MapType;
            var elements = new CollectionReader(value, isMap ? 2 : 1);
            while (elements.MoveNext())
            {
                var key = elements.Current;
                if (isMap)
                {
                    elements.MoveNext();
                }

                AddElement(index, key, elements.Current, place, destination);
            }
        }
    }

    /// <param name="key">The map entry's key, or the set element.</param>
    private void AddElement(IndexedColumn index, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> place, StorageBatch destination) =>
        Add(index, key, index.Target == IndexTarget.Keys || index.Column.Type is SetType ? key : value, place, destination);

    /// <summary>Adds index entries for key columns, even for empty partitions and deleted rows, since another replica may still have their data.</summary>
    private void AddKeys(TableIndexes indexes, ReadOnlySpan<byte> entryKey, EntryKind kind, ReadOnlySpan<byte> place, StorageBatch destination)
    {
        if (_keys is not var (table, keys) || !ReferenceEquals(table, indexes.Table))
        {
            _keys = (indexes.Table, keys = new KeyParts(indexes.Table));
        }

        foreach (var index in indexes.Columns)
        {
            if (index.Column.Kind == ColumnKind.PartitionKey)
            {
                Add(index, [], keys.OfPartition(_partitionKey.Span, index.Column.Position), place, destination);
            }
            else if (index.Column.Kind == ColumnKind.Clustering && kind == EntryKind.Row)
            {
                Add(index, [], keys.OfRow(entryKey, index.Column.Position), place, destination);
            }
        }
    }

    private void Add(IndexedColumn index, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> place, StorageBatch destination)
    {
        try
        {
            index.Validate(key, value);
            index.WriteValue(key, value, _entry);
        }
        catch (MalformedDataException)
        {
            // A value that is invalid for its type can match no query. The row is still written, and reading it reports the error.
            return;
        }

        _entry.Write(place);
        destination.Put(StorageArea.Indexes, _entry.Span, _length);
    }
}
