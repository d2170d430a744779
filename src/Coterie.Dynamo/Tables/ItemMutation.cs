using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Items;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Dynamo.Tables;

/// <summary>
/// A write of items of one partition, and what it means for their indexes. <see cref="Added"/> must be written before the items, so that no item ever lacks an entry; <see cref="Dropped"/> may be
/// removed after them.
/// </summary>
/// <param name="timestamp">A leader, or the agreement of the replicas, puts its own in its place.</param>
public sealed class ItemMutation(DynamoTable table, WriteTimestamp timestamp, FormationTime formed)
{
    private readonly ArrayBufferWriter<byte> _mutation = new();

    /// <summary>The rows as it leaves them, each with the least version that it has then.</summary>
    private readonly List<ItemRow> _after = [];

    public List<RowKey> Added { get; } = [];

    public List<RowKey> Dropped { get; } = [];

    private bool IsEmpty => _mutation.WrittenCount == 0;

    /// <summary>The write of one index entry.</summary>
    public static ReadOnlyMemory<byte> OfEntry(RowKey entry, bool isRemoved, WriteTimestamp timestamp, FormationTime formed)
    {
        var bytes = new ArrayBufferWriter<byte>(32);
        var row = new RowWriter(bytes);
        if (isRemoved)
        {
            row.RowDeletion(new Deletion(timestamp, formed));
        }
        else
        {
            row.Marker(new Cell { Kind = CellKind.Plain, Timestamp = timestamp });
        }

        row.Finish();
        var mutation = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(mutation, entry.Table.StorageId, entry.Token, formed, entry.Partition.Span);
        writer.Entry(entry.Entry.Span, bytes.WrittenSpan);
        writer.Finish();
        return mutation.WrittenMemory;
    }

    /// <param name="before">The row that it replaces. Only the indexes need it.</param>
    /// <param name="next">Its entries are worked out here. Null: the row is left alone.</param>
    /// <returns>What the row holds afterwards.</returns>
    public StoredItem Add(ItemRow before, StoredItem? next)
    {
        _after.Add(next is null ? before : before with { Stored = Write(before, next), Version = before.Version + 1 });
        return _after[^1].Stored;
    }

    /// <summary>Whether an entry that was written for an earlier decision on the same rows is dead once this one has been carried out.</summary>
    public bool Outdates(RowKey written) => table.Indexes.First(index => index.Entries == written.Table).Read(written, default(WriteTimestamp)) is var entry && entry.IsDead(_after.First(row => row.Key == entry.Key));

    /// <summary>Call it once. Empty if nothing is written.</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        if (!IsEmpty)
        {
            MutationWriter.Resume(_mutation).Finish();
        }

        return _mutation.WrittenMemory;
    }

    private StoredItem Write(ItemRow before, StoredItem next)
    {
        var (key, bytes) = (before.Key, new ArrayBufferWriter<byte>());
        var row = new RowWriter(bytes);
        next = next with { Entries = EntriesOf(before, next) };
        if (next.IsNothing)
        {
            row.RowDeletion(new Deletion(timestamp, formed));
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
        var writer = IsEmpty ? new MutationWriter(_mutation, table.Schema.StorageId, key.Row.Token, formed, key.Row.Partition.Span) : MutationWriter.Resume(_mutation);
        writer.Entry(key.Row.Entry.Span, bytes.WrittenSpan);
        return next;
    }

    private Cell CellOf(ReadOnlySpan<byte> value) => new() { Kind = CellKind.Plain, Timestamp = timestamp, Value = value };

    /// <summary>
    /// A write that happens only if the row is unchanged keeps the entries that still fit, and its new ones are decided by the very next write to the row. A blind write keeps none, since a rival may
    /// have removed them, and its new ones are decided by its own timestamp.
    /// </summary>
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
