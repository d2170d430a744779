using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Items;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Dynamo.Tables;

/// <summary>
/// Builds a mutation of items in one partition, and the resulting index changes. <see cref="Added"/> must be written before the items, so
/// that no item is ever missing an entry; <see cref="Dropped"/> may be deleted after them. If the table has a stream, the
/// mutation carries a record of each change.
/// </summary>
/// <param name="timestamp">The write timestamp. A Raft leader or Paxos replaces it with its own.</param>
public sealed class ItemMutation(DynamoTable table, WriteTimestamp timestamp, CreationTime created)
{
    private readonly ArrayBufferWriter<byte> _mutation = new();

    /// <summary>The rows after this mutation, each with a lower bound on its new version.</summary>
    private readonly List<ItemRow> _after = [];

    private readonly List<byte[]> _records = [];

    /// <summary>The size of the stream's records so far.</summary>
    public int RecordBytes { get; private set; }

    public List<RowKey> Added { get; } = [];

    public List<RowKey> Dropped { get; } = [];

    private bool IsEmpty => _mutation.WrittenCount == 0;

    /// <summary>Builds the mutation that writes or deletes one index entry.</summary>
    public static ReadOnlyMemory<byte> OfEntry(RowKey entry, bool isRemoved, WriteTimestamp timestamp, CreationTime created)
    {
        var bytes = new ArrayBufferWriter<byte>(32);
        var row = new RowWriter(bytes);
        if (isRemoved)
        {
            row.RowDeletion(new Deletion(timestamp, created));
        }
        else
        {
            row.Marker(new Cell { Kind = CellKind.Plain, Timestamp = timestamp });
        }

        row.Finish();
        var mutation = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(mutation, entry.Table.StorageId, entry.Token, created, entry.Partition.Span);
        writer.Entry(entry.Entry.Span, bytes.WrittenSpan);
        writer.Finish();
        return mutation.WrittenMemory;
    }

    /// <param name="before">The row being replaced. It is needed only for index maintenance.</param>
    /// <param name="next">The new content, whose index entries are computed here. Null leaves the row unchanged.</param>
    /// <returns>The row's content after the write.</returns>
    public StoredItem Add(ItemRow before, StoredItem? next) => AddLast(before, next is null ? null : Step(before, next).Stored);

    /// <summary>Records one of several changes that are written as one, by <see cref="AddLast"/>.</summary>
    /// <returns>The row as the next change sees it.</returns>
    public ItemRow Step(ItemRow before, StoredItem next)
    {
        if (table.Definition.OpenStream is { } stream && ItemChange.Of(before.Key.Attributes, before.Stored.Item, next, stream.Images) is { } change)
        {
            _records.Add(change.ToBytes());
            RecordBytes += _records[^1].Length;
        }

        return before with { Stored = next };
    }

    /// <summary>Like <see cref="Add"/>, for the result of steps that are recorded already.</summary>
    public StoredItem AddLast(ItemRow before, StoredItem? next)
    {
        _after.Add(next is null ? before : before with { Stored = Write(before, next), Version = before.Version + 1 });
        return _after[^1].Stored;
    }

    /// <summary>Whether this mutation makes an index entry permanently invalid. The entry is from an earlier attempt to write the same rows.</summary>
    public bool Outdates(RowKey written) =>
        table.Indexes.First(index => index.Entries == written.Table).Read(written, default(WriteTimestamp)) is var entry
        && entry.IsDead(_after.First(row => row.Key == entry.Key));

    /// <summary>Completes and returns the mutation, which is empty if nothing is written. Call it only once.</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        if (IsEmpty)
        {
            return default;
        }

        MutationWriter.Resume(_mutation).Finish();

        // The mark needs no id: the leader's timestamp tells the write from all others of its partition.
        return table.Definition.OpenStream is { } stream
            ? AttachedRecords.Attach(_mutation.WrittenSpan, new FeedMark(stream.Feed.Id, Write: default), _records)
            : _mutation.WrittenMemory;
    }

    private StoredItem Write(ItemRow before, StoredItem next)
    {
        var (key, bytes) = (before.Key, new ArrayBufferWriter<byte>());
        var row = new RowWriter(bytes);
        next = next with { Entries = EntriesOf(before, next) };
        if (next.IsNothing)
        {
            row.RowDeletion(new Deletion(timestamp, created));
        }
        else
        {
            var cell = new ArrayBufferWriter<byte>();
            ItemCodec.Write(cell, next, key.Attributes);
            row.SimpleColumn(ItemSchema.ItemColumn, CellOf(cell.WrittenSpan));
            if (table.ExpiryOf(next.Item) is { } expires)
            {
                Span<byte> seconds = stackalloc byte[sizeof(long)];
                BinaryPrimitives.WriteInt64BigEndian(seconds, expires);
                row.SimpleColumn(ItemSchema.ExpiryColumn, CellOf(seconds));
            }
        }

        row.Finish();
        var writer = IsEmpty ? new MutationWriter(_mutation, table.Schema.StorageId, key.Row.Token, created, key.Row.Partition.Span) : MutationWriter.Resume(_mutation);
        writer.Entry(key.Row.Entry.Span, bytes.WrittenSpan);
        return next;
    }

    private Cell CellOf(ReadOnlySpan<byte> value) => new() { Kind = CellKind.Plain, Timestamp = timestamp, Value = value };

    /// <summary>Computes the item's index entries. A compare-and-set write keeps the old entries that still match the item; its new entries become valid only
    /// if the very next write to the row lists them. A blind write keeps no old entries, because a concurrent write may have deleted them; its new entries are
    /// tied to its own timestamp.</summary>
    private ImmutableArray<EntryMark> EntriesOf(ItemRow before, StoredItem next)
    {
        var isBlind = table.Mode == TableMode.Eventual;
        var basis = isBlind ? timestamp.Microseconds : before.Version + 1;
        ImmutableArray<EntryMark> marks = [];
        foreach (var index in table.Indexes)
        {
            var old = index.EntriesOf(before.Stored);
            if (!isBlind && index.MarkOf(before.Stored) is { } mark && index.EntriesOf(next, mark.Basis) is [_, ..] kept && kept.All(old.Contains))
            {
                Dropped.AddRange(old.Except(kept));
                marks = marks.Add(mark);
                continue;
            }

            Dropped.AddRange(old);
            if (index.EntriesOf(next, basis) is [_, ..] entries)
            {
                Added.AddRange(entries);
                marks = marks.Add(new EntryMark(index.Id, basis));
            }
        }

        return marks;
    }
}
