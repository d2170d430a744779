using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Reads.Reconciliation;

/// <summary>
/// Merges several replicas' versions of one partition, applying all their deletions, and finds what each replica is missing. The merged
/// deletions are applied to a replica's rows before the comparison, because the repair sends those deletions too.
/// </summary>
/// <param name="parts">Each response's version of the partition; null if that replica has none.</param>
/// <param name="reversed">Whether the rows are in reverse order.</param>
/// <param name="horizon">
/// The latest horizon of any response, which is valid for every replica. Tombstones that it allows to be swept never count as missing;
/// otherwise replicas that sweep at different times would be sent them forever.
/// </param>
internal sealed class PartitionMerge(PartitionRows?[] parts, bool reversed, CreationTime horizon)
{
    private readonly List<RowEntry>[] _missing = new List<RowEntry>[parts.Length];
    private readonly int[] _next = new int[parts.Length];
    private readonly ReadOnlyMemory<byte>[] _rows = new ReadOnlyMemory<byte>[parts.Length];
    private readonly PooledBuffer _scratch = new();
    private readonly PooledBuffer _merging = new();

    /// <summary>The entries that this response's replica is missing; null if there are none.</summary>
    public List<RowEntry>? MissingFrom(int response) => _missing[response];

    /// <param name="first">Any version of the partition, which supplies its key.</param>
    /// <param name="rowsEnd">The key of the last row to merge; empty for all rows.</param>
    public PartitionRows Merge(PartitionRows first, ReadOnlyMemory<byte> rowsEnd)
    {
        var deletion = Deletion.None;
        foreach (var part in parts)
        {
            deletion = Deletion.Later(deletion, part?.PartitionDeletion ?? Deletion.None);
        }

        var ranges = MergeRanges(deletion);
        for (var i = 0; i < parts.Length; i++)
        {
            CompareDeletions(i, deletion, ranges);
        }

        var merged = new PartitionRows
        {
            Token = first.Token,
            PartitionKey = first.PartitionKey,
            PartitionDeletion = deletion,
            Ranges = ranges,
            Static = MergeStatic(deletion),
            Rows = MergeRows(deletion, new RangeDeletionIndex(ranges), rowsEnd),
        };
        _scratch.Release();
        _merging.Release();
        return merged;
    }

    public static PartitionRows AsLimited(PartitionRows partition) => new()
    {
        Token = partition.Token,
        PartitionKey = partition.PartitionKey,
        PartitionDeletion = partition.PartitionDeletion,
        Ranges = partition.Ranges,
        Static = partition.Static,
        Rows = partition.Rows,
        Limited = true,
    };

    private List<RangeDeletion> MergeRanges(Deletion partitionDeletion)
    {
        var all = new List<RangeDeletion>();
        foreach (var part in parts)
        {
            all.AddRange(part?.Ranges ?? []);
        }

        all.Sort(static (left, right) => left.EntryKey.Span.SequenceCompareTo(right.EntryKey.Span));
        var merged = new List<RangeDeletion>(all.Count);
        foreach (var range in all)
        {
            if (partitionDeletion.Shadows(range.Deletion.Timestamp))
            {
                continue;
            }

            if (merged.Count > 0 && merged[^1].EntryKey.Span.SequenceEqual(range.EntryKey.Span))
            {
                merged[^1] = merged[^1] with { Deletion = Deletion.Later(merged[^1].Deletion, range.Deletion) };
            }
            else
            {
                merged.Add(range);
            }
        }

        return merged;
    }

    /// <summary>Finds the deletions that a replica is missing. A repair with range tombstones also sets the header flag that makes reads apply them.</summary>
    private void CompareDeletions(int response, Deletion deletion, List<RangeDeletion> ranges)
    {
        var own = parts[response];
        var lacksDeletion = !RowPurge.IsPurgeable(deletion, horizon) && (own?.PartitionDeletion ?? Deletion.None) != deletion;
        var lackedRanges = new List<RowEntry>();
        var at = 0;
        foreach (var range in ranges)
        {
            while (own is not null && at < own.Ranges.Count && own.Ranges[at].EntryKey.Span.SequenceCompareTo(range.EntryKey.Span) < 0)
            {
                at++;
            }

            if (RowPurge.IsPurgeable(range.Deletion, horizon))
            {
                continue;
            }

            if (own is null || at == own.Ranges.Count || own.Ranges[at] is var mine
                && (!mine.EntryKey.Span.SequenceEqual(range.EntryKey.Span) || mine.Deletion != range.Deletion))
            {
                lackedRanges.Add(new RowEntry(range.EntryKey, DeletionRow(range.Deletion, hasRanges: false)));
            }
        }

        if (lacksDeletion || lackedRanges.Count > 0)
        {
            var header = DeletionRow(lacksDeletion ? deletion : Deletion.None, hasRanges: lackedRanges.Count > 0);
            AddMissing(response, new RowEntry(EntryKey.Header.ToArray(), header));
            _missing[response].AddRange(lackedRanges);
        }
    }

    private static byte[] DeletionRow(Deletion deletion, bool hasRanges)
    {
        var destination = new ArrayBufferWriter<byte>(64);
        var writer = new RowWriter(destination);
        if (hasRanges)
        {
            writer.HasRanges();
        }

        writer.RowDeletion(deletion);
        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }

    private ReadOnlyMemory<byte> MergeStatic(Deletion deletion)
    {
        for (var i = 0; i < parts.Length; i++)
        {
            _rows[i] = parts[i]?.Static ?? default;
        }

        var merged = MergeRow(deletion);
        CompareRow(EntryKey.Static.ToArray(), merged, deletion);
        return merged;
    }

    private List<RowEntry> MergeRows(Deletion partitionDeletion, RangeDeletionIndex ranges, ReadOnlyMemory<byte> rowsEnd)
    {
        var merged = new List<RowEntry>();
        while (TryTakeRow(out var entryKey))
        {
            if (!rowsEnd.IsEmpty && ReadOrder.OfRows(entryKey.Span, rowsEnd.Span, reversed) > 0)
            {
                break;
            }

            var outer = Deletion.Later(partitionDeletion, ranges.At(entryKey.Span));
            var row = MergeRow(outer);
            CompareRow(entryKey, row, outer);
            if (!row.IsEmpty)
            {
                merged.Add(new RowEntry(entryKey, row));
            }
        }

        return merged;
    }

    /// <summary>Moves the next row in order into <see cref="_rows"/>, from every response that has it.</summary>
    private bool TryTakeRow(out ReadOnlyMemory<byte> entryKey)
    {
        entryKey = default;
        for (var i = 0; i < parts.Length; i++)
        {
            if (Head(i) is { } head && (entryKey.IsEmpty || ReadOrder.OfRows(head.EntryKey.Span, entryKey.Span, reversed) < 0))
            {
                entryKey = head.EntryKey;
            }
        }

        for (var i = 0; i < parts.Length; i++)
        {
            var has = Head(i) is { } head && head.EntryKey.Span.SequenceEqual(entryKey.Span);
            _rows[i] = has ? parts[i]!.Rows[_next[i]].Row : default;
            _next[i] += has ? 1 : 0;
        }

        return !entryKey.IsEmpty;
    }

    private RowEntry? Head(int response) =>
        parts[response] is { } part && _next[response] < part.Rows.Count ? part.Rows[_next[response]] : null;

    /// <summary>Merges <see cref="_rows"/> and removes the data that the deletion shadows. Empty if nothing remains.</summary>
    private ReadOnlyMemory<byte> MergeRow(Deletion outer)
    {
        ReadOnlyMemory<byte> merged = default;
        foreach (var row in _rows)
        {
            if (merged.IsEmpty || row.IsEmpty || row.Span.SequenceEqual(merged.Span))
            {
                merged = merged.IsEmpty ? row : merged;
                continue;
            }

            _merging.Truncate(0);
            RowMerge.Merge(merged.Span, row.Span, _merging);
            merged = _merging.Span.ToArray();
        }

        return merged.IsEmpty || outer.IsNone ? merged : Shadowed(merged, outer);
    }

    private ReadOnlyMemory<byte> Shadowed(ReadOnlyMemory<byte> row, Deletion outer)
    {
        _scratch.Truncate(0);
        if (!RowMerge.Shadow(row.Span, outer, _scratch))
        {
            return default;
        }

        return _scratch.Span.SequenceEqual(row.Span) ? row : _scratch.Span.ToArray();
    }

    private void CompareRow(ReadOnlyMemory<byte> entryKey, ReadOnlyMemory<byte> merged, Deletion outer)
    {
        var lasting = WithoutPurgeable(merged);
        if (lasting.IsEmpty)
        {
            return;
        }

        for (var i = 0; i < parts.Length; i++)
        {
            var own = _rows[i].IsEmpty || outer.IsNone ? _rows[i] : Shadowed(_rows[i], outer);
            if (!WithoutPurgeable(own).Span.SequenceEqual(lasting.Span))
            {
                AddMissing(i, new RowEntry(entryKey, lasting));
            }
        }
    }

    /// <summary>The row without the tombstones that the horizon allows to be purged; empty if nothing remains.</summary>
    private ReadOnlyMemory<byte> WithoutPurgeable(ReadOnlyMemory<byte> row)
    {
        if (row.IsEmpty || horizon == default || RowPurge.OldestPurgeable(row.Span) >= horizon.Milliseconds)
        {
            return row;
        }

        _scratch.Truncate(0);
        RowPurge.Apply(row.Span, horizon, _scratch);
        return _scratch.Span.ToArray();
    }

    private void AddMissing(int response, RowEntry entry) => (_missing[response] ??= []).Add(entry);
}
