using System.Buffers;
using System.IO.Hashing;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>Gives the statements of a batch within one partition the effect of their order, although they share one timestamp.</summary>
/// <remarks>
/// The entries are merged under made-up timestamps that rise with each statement, which removes what a later statement overwrites or
/// deletes. The remaining cells get the batch's timestamp. A deletion that a cell follows gets the one before it, like that of a replaced
/// collection. Distinct timestamps would not do: higher ones would beat the client's next write, and lower ones would lose to its last.
/// </remarks>
internal sealed class StatementOrder
{
    /// <summary>The statement number of an entry that keeps its timestamps.</summary>
    public const int Exempt = -1;

    /// <summary>A statement uses two timestamps: its own, and the one before it for the collections that it replaces.</summary>
    private const int Step = 2;

    private readonly List<int> _statements = [];
    private readonly List<ulong> _keyHashes = [];
    private long _timestamp;
    private int _first;
    private bool _hasSeveral;

    public void Clear()
    {
        _statements.Clear();
        (_first, _hasSeveral) = (Exempt, false);
    }

    /// <summary>Records the statement of the mutation's next entry.</summary>
    public void Add(int statement, WriteTimestamp timestamp)
    {
        _statements.Add(statement);
        if (statement != Exempt)
        {
            _first = _first == Exempt ? statement : _first;
            _hasSeveral |= statement != _first;
            _timestamp = timestamp.Microseconds;
        }
    }

    /// <summary>Whether two statements may write the same cell, or one may delete what another writes.</summary>
    public bool Matters(ReadOnlySpan<byte> mutation)
    {
        if (!_hasSeveral)
        {
            return false;
        }

        _keyHashes.Clear();
        for (var reader = new MutationReader(mutation); reader.MoveNext();)
        {
            if (!HoldsCells(reader.EntryKey))
            {
                return true;
            }

            _keyHashes.Add(XxHash3.HashToUInt64(reader.EntryKey));
        }

        _keyHashes.Sort();
        return Enumerable.Range(1, _keyHashes.Count - 1).Any(i => _keyHashes[i] == _keyHashes[i - 1]);
    }

    /// <exception cref="MalformedDataException">A merged row is over a limit.</exception>
    public void Apply(ReadOnlySpan<byte> mutation, IBufferWriter<byte> destination)
    {
        var reader = new MutationReader(mutation);
        var writer = new MutationWriter(destination, reader.Table, reader.Token, reader.Created, reader.PartitionKey, reader.Mark);
        var byKey = new SortedDictionary<byte[], Queue<byte[]>>(Comparer<byte[]>.Create(static (a, b) => a.SequenceCompareTo(b)));
        var row = new ArrayBufferWriter<byte>();
        for (var i = 0; reader.MoveNext(); i++)
        {
            if (_statements[i] == Exempt)
            {
                writer.Entry(reader.EntryKey, reader.Row);
                continue;
            }

            var (key, own) = (reader.EntryKey.ToArray(), (long)Step * _statements[i]);
            Func<long, long> madeUp = timestamp => timestamp - _timestamp + own;
            row.ResetWrittenCount();
            RowShift.Map(reader.Row, madeUp, madeUp, row);
            byKey.TryAdd(key, []);
            byKey[key].Enqueue(row.WrittenSpan.ToArray());
        }

        var remaining = WithoutDeleted([.. byKey.Select(static pair => new RowEntry(pair.Key, Merged(pair.Value)))]);
        var lastCell = remaining.Max(static entry => LastCellOf(entry.Row.Span));
        foreach (var entry in remaining)
        {
            row.ResetWrittenCount();
            RowShift.Map(entry.Row.Span, _ => _timestamp, at => at > lastCell && at % Step == 0 ? _timestamp : _timestamp - 1, row);
            RowMerge.Validate(row.WrittenSpan);
            writer.Entry(entry.EntryKey.Span, row.WrittenSpan);
        }

        writer.Finish();
    }

    private static bool HoldsCells(ReadOnlySpan<byte> entryKey) => (EntryKind)entryKey[0] is EntryKind.Row or EntryKind.Static;

    /// <summary>Merges in pairs, so that many appends to one list do not take quadratic time.</summary>
    private static byte[] Merged(Queue<byte[]> rows)
    {
        var merged = new ArrayBufferWriter<byte>();
        while (rows.Count > 1)
        {
            merged.ResetWrittenCount();
            RowMerge.Merge(rows.Dequeue(), rows.Dequeue(), merged);
            rows.Enqueue(merged.WrittenSpan.ToArray());
        }

        return rows.Dequeue();
    }

    /// <summary>Removes what the deletions of the partition and of ranges cover.</summary>
    /// <param name="entries">In the order of their keys, so the header is first.</param>
    private static List<RowEntry> WithoutDeleted(List<RowEntry> entries)
    {
        var partition = KindOf(entries[0]) == EntryKind.Header ? DeletionOf(entries[0]) : Deletion.None;
        var ranges = new RangeDeletionIndex(entries.FindAll(static entry => KindOf(entry) == EntryKind.RangeTombstone)
            .ConvertAll(static entry => new RangeDeletion(entry.EntryKey, DeletionOf(entry))));
        var (remaining, row) = (new List<RowEntry>(), new ArrayBufferWriter<byte>());
        foreach (var entry in entries)
        {
            var outer = KindOf(entry) switch
            {
                EntryKind.Header => Deletion.None,
                EntryKind.Row => Deletion.Later(partition, ranges.At(entry.EntryKey.Span)),
                _ => partition,
            };
            row.ResetWrittenCount();
            if (RowMerge.Shadow(entry.Row.Span, outer, row))
            {
                remaining.Add(entry with { Row = row.WrittenSpan.ToArray() });
            }
        }

        return remaining;

        static EntryKind KindOf(RowEntry entry) => (EntryKind)entry.EntryKey.Span[0];

        static Deletion DeletionOf(RowEntry entry) => new RowReader(entry.Row.Span).RowDeletion;
    }

    private static long LastCellOf(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        var last = reader.HasMarker ? reader.Marker.Timestamp.Microseconds : long.MinValue;
        while (reader.MoveNext())
        {
            last = reader.Part == RowPart.Collection ? last : Math.Max(last, reader.Cell.Timestamp.Microseconds);
        }

        return last;
    }
}
