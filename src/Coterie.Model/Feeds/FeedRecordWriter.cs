using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Model.Feeds;

/// <summary>Turns the writes in a feed's log into rows of its <see cref="FeedRecords"/>, by the table's current columns. For one read.</summary>
public sealed class FeedRecordWriter(Feed feed) : IRecordSink
{
    private readonly FeedRecords _columns = feed.Records;
    private readonly ArrayBufferWriter<byte> _encoded = new();
    private readonly ArrayBufferWriter<byte> _value = new();
    private readonly List<string> _deleted = [];
    private readonly List<string> _replaced = [];
    private long _bytes;
    private RowWriter _row;
    private WriteTimestamp _timestamp;

    public List<RowEntry> Records { get; } = [];

    public int Count => Records.Count;

    /// <summary>Counts the bytes of the records. They can be far larger than their writes, since each has the key.</summary>
    public bool IsFull => _bytes >= IRecordSink.BytesEnough;

    public long Add(FeedBatch batch, long first, long last)
    {
        var number = batch.First;
        foreach (var write in batch.Writes)
        {
            for (var entry = new MutationReader(write.Span); number <= last && !IsFull && entry.MoveNext();)
            {
                if (FeedRecords.IsRecord(entry) && number++ >= first)
                {
                    Records.Add(new RowEntry(FeedLogKeys.RowOf(number - 1), Encode(entry)));
                    _bytes += Records[^1].Row.Length;
                }
            }
        }

        return Math.Max(first, number);
    }

    private static ReadOnlySpan<byte> OperationOf(EntryKind kind, in RowReader row) => kind switch
    {
        EntryKind.Header => "delete_partition"u8,
        EntryKind.RangeTombstone => "delete_range"u8,
        _ => !row.RowDeletion.IsNone ? "delete"u8 : row.HasMarker ? "insert"u8 : "update"u8,
    };

    /// <summary>An entry comes from one statement, so its cells have one timestamp and one TTL.</summary>
    private byte[] Encode(in MutationReader entry)
    {
        var (kind, timestamp) = ((EntryKind)entry.EntryKey[0], NewestTimestamp.Of(entry.Row));
        var source = new RowReader(entry.Row);
        _encoded.ResetWrittenCount();
        (_row, _timestamp) = (new RowWriter(_encoded), timestamp);
        Span<byte> id = stackalloc byte[16];
        feed.Table.Id.TryWriteBytes(id, bigEndian: true, out _);
        Put(_columns.TableId, id);
        entry.Mark.GetValueOrDefault().Write.TryWriteBytes(id, bigEndian: true, out _);
        Put(_columns.Id, id);
        Put(_columns.Operation, OperationOf(kind, source));
        Put(_columns.Timestamp, timestamp.Microseconds, sizeof(long));
        PutExpiry(source);
        PutPartitionKey(entry.PartitionKey);
        if (kind == EntryKind.Row)
        {
            PutClustering(entry.EntryKey[1..]);
        }
        else if (kind == EntryKind.RangeTombstone)
        {
            EntryKey.ReadRangeTombstone(entry.EntryKey, out var start, out var end);
            PutBound(_columns.From, start, isEnd: false);
            PutBound(_columns.To, end, isEnd: true);
        }

        PutValues(source);
        _row.Finish();
        return _encoded.WrittenSpan.ToArray();
    }

    private void PutExpiry(RowReader source)
    {
        var cell = source.Marker;
        while (cell.Kind != CellKind.Expiring && source.MoveNext())
        {
            cell = source.Cell;
        }

        if (cell.Kind == CellKind.Expiring)
        {
            Put(_columns.TimeToLive, cell.TtlSeconds, sizeof(int));
            Put(_columns.Expiry, cell.ExpiresAtSeconds * 1000, sizeof(long));
        }
    }

    private void PutPartitionKey(ReadOnlySpan<byte> key)
    {
        foreach (var column in _columns.PartitionKey)
        {
            Put(column, _columns.PartitionKey.Length == 1 ? key : CompositeKey.ReadPart(ref key));
        }
    }

    private void PutClustering(ReadOnlySpan<byte> rest)
    {
        for (var i = 0; i < _columns.Clustering.Length; i++)
        {
            _value.ResetWrittenCount();
            rest = rest[EntryKey.ReadClustering(feed.Table.Clustering[i], rest, _value)..];
            Put(_columns.Clustering[i], _value.WrittenSpan);
        }
    }

    private void PutBound(FeedRecords.Bound columns, ReadOnlySpan<byte> bound, bool isEnd)
    {
        _value.ResetWrittenCount();
        var isAfter = EntryKey.ReadBound(feed.Table.Clustering, bound, _value);
        if (_value.WrittenCount > 0)
        {
            Put(columns.Values, _value.WrittenSpan);
            Put(columns.IsInclusive, isAfter == isEnd ? 1 : 0, 1);
        }
    }

    private void PutValues(RowReader source)
    {
        while (source.MoveNext())
        {
            if (source.Part == RowPart.Element || !_columns.Values.TryGetValue(source.Column, out var shown))
            {
                continue;
            }

            if (source.Part == RowPart.Collection)
            {
                PutCollection(shown, source);
            }
            else if (source.Cell.Kind == CellKind.Tombstone)
            {
                _deleted.Add(shown.Source.Name);
            }
            else
            {
                Put(shown.Value, source.Cell.Value);
            }
        }

        PutNames(_columns.Deleted, _deleted);
        PutNames(_columns.Replaced, _replaced);
    }

    private void PutCollection(FeedRecords.Shown shown, RowReader source)
    {
        if (!source.CollectionDeletion.IsNone)
        {
            (source.CollectionDeletion.Timestamp == _timestamp ? _deleted : _replaced).Add(shown.Source.Name);
        }

        PutElements(shown.Value, source, ofTombstones: false, withValues: true);
        if (shown.Positions is { } positions)
        {
            PutElements(positions, source, ofTombstones: false, withValues: false);
        }

        if (shown.Source.Type is not UserType user)
        {
            PutElements(shown.Removed!.Value, source, ofTombstones: true, withValues: false);
            return;
        }

        var fields = new List<string>();
        while (source.MoveNext() && source.Part == RowPart.Element)
        {
            var place = BinaryPrimitives.ReadUInt16BigEndian(source.ElementKey);
            if (source.Cell.Kind == CellKind.Tombstone && place < user.Fields.Length)
            {
                fields.Add(user.Fields[place].Name);
            }
        }

        PutNames(shown.Removed!.Value, fields);
    }

    private void PutElements(ColumnId column, RowReader source, bool ofTombstones, bool withValues)
    {
        _row.BeginCollection(column, Deletion.None);
        while (source.MoveNext() && source.Part == RowPart.Element)
        {
            if (source.Cell.Kind == CellKind.Tombstone == ofTombstones)
            {
                _row.Element(source.ElementKey, CellOf(withValues ? source.Cell.Value : []));
            }
        }
    }

    /// <summary>Writes a set of names, and clears the list.</summary>
    private void PutNames(ColumnId column, List<string> names)
    {
        if (names.Count > 0)
        {
            _row.BeginCollection(column, Deletion.None);
            foreach (var name in names.Select(Encoding.UTF8.GetBytes).Order(ByteOrder.Instance))
            {
                _row.Element(name, CellOf([]));
            }

            names.Clear();
        }
    }

    private void Put(ColumnId column, long number, int bytes)
    {
        Span<byte> value = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, number);
        Put(column, value[^bytes..]);
    }

    private void Put(ColumnId column, ReadOnlySpan<byte> value) => _row.SimpleColumn(column, CellOf(value));

    private Cell CellOf(ReadOnlySpan<byte> value) => new() { Kind = CellKind.Plain, Timestamp = _timestamp, Value = value };
}
