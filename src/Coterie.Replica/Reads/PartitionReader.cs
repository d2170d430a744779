using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Replica.Reads.Isolation;
using Coterie.Replica.Reads.Tombstones;
using Coterie.Storage;

namespace Coterie.Replica.Reads;

/// <summary>
/// Reads one partition into a page: its header (rarely present), its range tombstones if the header flags any, its static row if requested,
/// and its rows slice by slice.
/// </summary>
internal sealed class PartitionReader(ReadSource source, Page page, SliceSet slices)
{
    /// <summary>The minimum number of range tombstones worth caching. Fewer are read again each time.</summary>
    private const int NotedRangesMin = 32;
    private const int KeptRangesMax = 1_024;

    /// <summary>A slice with more rows or bytes is not read on the receiving thread, which other requests wait for.</summary>
    private const int CachedRowsMax = 256;
    private const int CachedBytesMax = 64 * 1024;

    private readonly PooledBuffer _key = new();
    private readonly PooledBuffer _upper = new();
    private readonly PooledBuffer _value = new();
    private readonly List<RangeDeletion> _ranges = [];
    private readonly FirstRowsRead _firstRows = new(source, page);
    private int _prefix;

    private bool _isResumed;

    /// <summary>Reads the partition. Returns false if that needs the disk but only cached data may be used.</summary>
    /// <param name="ended">True if the page ended inside the partition and is finished.</param>
    public bool TryRead(in ReadCommandReader command, Token token, ReadOnlySpan<byte> partitionKey, bool cachedOnly, out bool ended)
    {
        ended = false;
        _isResumed = command.HasResume && command.ResumePartitionKey.SequenceEqual(partitionKey);
        page.BeginPartition(token, partitionKey, _isResumed);
        _key.Truncate(0);
        DataKey.WritePartition(command.Table, token, partitionKey, _key);
        _prefix = _key.Length;
        if (Get(EntryKey.Header, cachedOnly) is var header && header == GetResult.NotCached)
        {
            return false;
        }

        if (header == GetResult.Found)
        {
            page.Header(_value.Span);
        }

        if (page.HasRanges)
        {
            _ranges.Clear();
            if (source.RangesOf(_key.Span[.._prefix]) is { } known)
            {
                AddOverlapping(command, known);
            }
            else if (cachedOnly)
            {
                return false;
            }
            else
            {
                ReadRanges(command);
            }
        }

        if (command.WithStatic && Get(EntryKey.Static, cachedOnly) is var found && found != GetResult.Absent)
        {
            if (found == GetResult.NotCached)
            {
                return false;
            }

            page.Static(_value.Span);
        }

        return TryReadSlices(command, cachedOnly, out ended);
    }

    public void Clear()
    {
        _key.Clear();
        _upper.Clear();
        _value.Clear();
        _firstRows.Clear();
        _ranges.Clear();
        if (_ranges.Capacity > KeptRangesMax)
        {
            _ranges.Capacity = 0;
        }
    }

    private void AddOverlapping(in ReadCommandReader command, RangeTree known)
    {
        for (var i = 0; i < slices.Count; i++)
        {
            known.AddOverlapping(slices.Start(command, i), slices.End(command, i), _ranges);
        }

        // Sort into storage order and skip duplicates: a tombstone that overlaps several slices was found once for each.
        _ranges.Sort(static (left, right) => left.EntryKey.Span.SequenceCompareTo(right.EntryKey.Span));
        for (var i = 0; i < _ranges.Count; i++)
        {
            if (i == 0 || !_ranges[i].EntryKey.Span.SequenceEqual(_ranges[i - 1].EntryKey.Span))
            {
                page.Range(command, slices, _ranges[i].EntryKey, _ranges[i].Deletion);
            }
        }
    }

    private void ReadRanges(in ReadCommandReader command)
    {
        var watch = source.Watch(_key.Span[.._prefix]);
        try
        {
            ReadRanges(command, watch);
        }
        finally
        {
            source.Tombstones.End(watch);
        }
    }

    private void ReadRanges(in ReadCommandReader command, WriteWatch watch)
    {
        Key([(byte)EntryKind.RangeTombstone]);
        UpperOf([(byte)EntryKind.RangeTombstone + 1]);
        using var cursor = source.Store.Scan(StorageArea.Data, _key.Span, _upper.Span, reverse: false);
        while (cursor.MoveNext())
        {
            var range = new RangeDeletion(cursor.Key[_prefix..].ToArray(), new RowReader(cursor.Value).RowDeletion);
            page.Range(command, slices, range.EntryKey, range.Deletion);
            _ranges.Add(range);
        }

        if (_ranges.Count >= NotedRangesMin)
        {
            source.Tombstones.Add(watch, new RangeTree(_ranges));
        }
    }

    private bool TryReadSlices(in ReadCommandReader command, bool cachedOnly, out bool ended)
    {
        ended = false;
        for (var i = 0; i < slices.Count; i++)
        {
            var index = command.Reversed ? slices.Count - 1 - i : i;
            var start = slices.Start(command, index);
            var end = slices.End(command, index);
            if (!IsAhead(command, start, end))
            {
                continue;
            }

            PageEnd pageEnd;
            if (RowSlice.IsSingleRow(start, end))
            {
                if (!TryReadRow(start, cachedOnly, out pageEnd))
                {
                    return false;
                }

                // This is the last requested row, so the reply is complete even if the row reached a limit.
                if (i == slices.Count - 1)
                {
                    break;
                }

                ended |= page.EndAt(pageEnd, start);
            }
            else if (!TryScanSlice(command, start, end, cachedOnly, out pageEnd))
            {
                return false;
            }
            else if (pageEnd != PageEnd.None)
            {
                ended = page.EndAt(pageEnd, _key.Span[_prefix..]);
            }

            if (pageEnd != PageEnd.None)
            {
                return true;
            }
        }

        page.EndPartition(limited: false);
        return true;
    }

    /// <summary>Whether any part of the slice lies beyond the point at which the read resumes.</summary>
    private bool IsAhead(in ReadCommandReader command, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        !_isResumed || (command.Reversed
            ? start.SequenceCompareTo(command.ResumeEntryKey) < 0
            : RowSlice.IsSingleRow(start, end) ? start.SequenceCompareTo(command.ResumeEntryKey) > 0 : end.SequenceCompareTo(command.ResumeEntryKey) > 0);

    private bool TryReadRow(ReadOnlySpan<byte> rowKey, bool cachedOnly, out PageEnd pageEnd)
    {
        pageEnd = PageEnd.None;
        Key(rowKey);
        if (!cachedOnly && page.Selector is null && source.IsTooLong(_key.Span))
        {
            pageEnd = ReadInPlace(rowKey);
            return true;
        }

        var found = Get(rowKey, cachedOnly);
        if (found == GetResult.Found)
        {
            pageEnd = page.Row(rowKey, _value.Span);
        }

        return found != GetResult.NotCached;
    }

    private PageEnd ReadInPlace(ReadOnlySpan<byte> rowKey)
    {
        UpperOf(rowKey);
        _upper.Write([0]);
        using var cursor = source.Store.Scan(StorageArea.Data, _key.Span, _upper.Span, reverse: false);
        return cursor.MoveNext() ? page.Row(rowKey, cursor.Value) : PageEnd.None;
    }

    /// <summary>Returns false if only cached data may be used, and the slice needs the disk or is long.</summary>
    /// <param name="pageEnd">The limit that ended the scan, if any. The key buffer then holds the last row's key.</param>
    private bool TryScanSlice(in ReadCommandReader command, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool cachedOnly, out PageEnd pageEnd)
    {
        if (_firstRows.Begin(command, _key.Span[.._prefix], isWhole: !_isResumed && RowSlice.IsAll(start, end), mayFail: cachedOnly))
        {
            var isAnswered = _firstRows.TryAnswer(_key.Span[.._prefix], out pageEnd, out var lastRow);
            Key(lastRow);
            return isAnswered;
        }

        pageEnd = PageEnd.None;
        Key(start);
        UpperOf(end);
        if (_isResumed)
        {
            Clip(command, start, end);
        }

        ReadOnlySpan<byte> first = _key.Span[_prefix..], last = _upper.Span[_prefix..];
        using var scan = new DeadRangeScan(source, _key.Span[.._prefix], page.View, command.Reversed);
        using var cursor = cachedOnly
            ? source.Store.ScanCached(StorageArea.Data, _key.Span, _upper.Span, command.Reversed)
            : source.Store.Scan(StorageArea.Data, _key.Span, _upper.Span, command.Reversed);
        scan.Open(first, last);
        for (var (count, bytes) = (0, 0L); cursor.MoveNext();)
        {
            var rowKey = cursor.Key[_prefix..];
            if (scan.TrySkip(rowKey, cursor, out var dead))
            {
                page.LeaveOut(dead);
                continue;
            }

            if (cachedOnly && (++count > CachedRowsMax || (bytes += cursor.Value.Length) > CachedBytesMax))
            {
                return false;
            }

            pageEnd = page.Row(rowKey, cursor.Value);
            scan.Row(rowKey, page.LastLeftOut);
            _firstRows.Row(rowKey, cursor.Value);
            if (pageEnd != PageEnd.None)
            {
                scan.EndAfter(rowKey);
                _firstRows.End(scan.HasSkipped, isComplete: false);
                Key(rowKey);
                return true;
            }

            scan.SkipGap(cursor);
        }

        if (cursor.NeedsDisk)
        {
            return false;
        }

        scan.End();
        _firstRows.End(scan.HasSkipped, isComplete: true);
        return true;
    }

    private void Clip(in ReadCommandReader command, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        if (command.Reversed)
        {
            if (command.ResumeEntryKey.SequenceCompareTo(end) < 0)
            {
                UpperOf(command.ResumeEntryKey);
            }
        }
        else if (command.ResumeEntryKey.SequenceCompareTo(start) >= 0)
        {
            Key(command.ResumeEntryKey);
            _key.Write([0]);
        }
    }

    private GetResult Get(ReadOnlySpan<byte> entryKey, bool cachedOnly)
    {
        Key(entryKey);
        _value.Truncate(0);
        return source.Get(_key.Span, _value, cachedOnly, page.Selector);
    }

    private void Key(ReadOnlySpan<byte> entryKey)
    {
        _key.Truncate(_prefix);
        _key.Write(entryKey);
    }

    /// <summary>Sets the upper bound to an entry key in the partition of <see cref="_key"/>.</summary>
    private void UpperOf(ReadOnlySpan<byte> entryKey)
    {
        _upper.Truncate(0);
        _upper.Write(_key.Span[.._prefix]);
        _upper.Write(entryKey);
    }
}
