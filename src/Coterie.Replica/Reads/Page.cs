using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Replica.Reads.Tombstones;
using Coterie.Storage.Cache;

namespace Coterie.Replica.Reads;

/// <summary>
/// Builds one page of a read reply. It omits shadowed and purgeable data, counts live rows, and ends at the row limit or a cost limit. A
/// partition is written to the reply only once it has something to report.
/// </summary>
/// <remarks>
/// Invariant: replicas with equal states and horizons produce equal bytes, whatever shadowed data they store or have swept. Only the limit
/// on scanned entries can break this, which costs a comparison of rows, not a wrong answer.
/// </remarks>
internal sealed class Page(int scannedMax) : IRowSelector
{
    private readonly PooledBuffer _response = new();
    private readonly PooledBuffer _partitionKey = new();
    private readonly PooledBuffer _static = new();
    private readonly PooledBuffer _scratch = new();
    private readonly PooledBuffer _purged = new();
    private readonly PooledBuffer _selected = new();
    private readonly List<RangeDeletion> _ranges = [];
    private ReadResponseWriter _writer;
    private RangeDeletionIndex? _index;
    private CreationTime _horizon;
    private Deletion _deletion;
    private Token _token;
    private UInt128? _partition;
    private DeadRows _leftOut;
    private long _nowSeconds;
    private int _limit;
    private int _partitionLimit;
    private int _live;
    private int _partitionLive;
    private int _scanned;
    private int _dead;
    private int _rangeBytes;
    private ColumnId[]? _columns;
    private RowFilterEvaluator? _tester;
    private bool _isBrief;
    private bool _isLiveOnly;
    private bool _isCut;
    private bool _resumed;
    private bool _opened;

    /// <summary>The encoded response, valid after Finish or FinishStopped.</summary>
    public ReadOnlyMemory<byte> Response => _response.Memory[ReadReply.HorizonBytes..];

    /// <summary>The encoded response, prefixed with the horizon.</summary>
    public ReadOnlyMemory<byte> Reply => _response.Memory;

    /// <summary>The horizon, time and reply form under which this page is built. Purgeable data is left out.</summary>
    public DeadRangeView View => new(_horizon, _nowSeconds, _isBrief, _isLiveOnly);

    /// <summary>The summary of the last row, if the reply omitted the row as dead; an empty summary if the row was shadowed or purgeable. Null if the row is in
    /// the reply, or was omitted only because it failed the filter.</summary>
    public DeadRows? LastLeftOut { get; private set; }

    /// <summary>Selects the requested columns of rows that no deletion covers; null if whole rows are needed.</summary>
    public IRowSelector? Selector => _columns is not null && _deletion.IsNone && _ranges.Count == 0 ? this : null;

    public bool HasRanges { get; private set; }

    /// <summary>True if the current partition has reached the per-partition row limit.</summary>
    public bool IsPartitionDone => _partitionLive >= _partitionLimit;

    /// <summary>The number of range tombstones and dead rows scanned for this page.</summary>
    public int PassedOver => _dead;

    /// <summary>True if the page has reached a limit, and must stop at the last entry.</summary>
    public bool IsFull => _live >= _limit || _scanned >= scannedMax || _response.Length >= Limits.PageBytesMax;

    /// <param name="isBrief">True to leave out dead rows and represent them by a hash.</param>
    /// <param name="tester">The row filter; rows that fail it are treated as absent. Null to keep all rows.</param>
    public void Begin(in ReadCommandReader command, CreationTime horizon, bool isBrief, RowFilterEvaluator? tester)
    {
        Clear();
        _tester = tester;
        _isBrief = isBrief;
        _isLiveOnly = command.IsLiveOnly;
        _columns = isBrief ? command.ReadColumns() : null;
        _isCut = false;
        _leftOut = default;
        _horizon = horizon;
        _nowSeconds = command.NowSeconds;
        _limit = command.Limit;
        _partitionLimit = command.PartitionLimit;
        _live = _scanned = _dead = 0;
        ReadReply.Begin(horizon, _response);
        _writer = new ReadResponseWriter(_response);
    }

    /// <param name="resumed">True if an earlier page returned rows of this partition, so that its static row alone does not count.</param>
    public void BeginPartition(Token token, ReadOnlySpan<byte> partitionKey, bool resumed)
    {
        _token = token;
        _partitionKey.Truncate(0);
        _partitionKey.Write(partitionKey);
        _partition = null;
        _resumed = resumed;
        _static.Truncate(0);
        _ranges.Clear();
        _index = null;
        _deletion = Deletion.None;
        _partitionLive = _rangeBytes = 0;
        _opened = HasRanges = false;
    }

    public void Header(ReadOnlySpan<byte> row)
    {
        var header = new RowReader(row);
        HasRanges = header.HasRanges;
        _deletion = header.RowDeletion;
    }

    /// <summary>Adds the static row. Only the partition's deletion shadows it: range tombstones cover clustering rows only.</summary>
    public void Static(ReadOnlySpan<byte> row)
    {
        if (_deletion.IsNone)
        {
            _static.Write(WithoutPurgeable(Selected(row)));
        }
        else
        {
            _scratch.Truncate(0);
            if (RowMerge.Shadow(row, _deletion, _scratch))
            {
                _static.Write(WithoutPurgeable(Selected(_scratch.Span)));
            }
        }
    }

    /// <summary>Adds a range tombstone, unless it overlaps no slice or the partition's deletion shadows it.</summary>
    public void Range(in ReadCommandReader command, SliceSet slices, ReadOnlyMemory<byte> entryKey, Deletion deletion)
    {
        EntryKey.ReadRangeTombstone(entryKey.Span, out var start, out var end);
        if (!slices.Overlaps(command, start, end))
        {
            return;
        }

        _scanned++;
        _dead++;
        if (deletion.IsNone || _deletion.Shadows(deletion.Timestamp))
        {
            return;
        }

        _rangeBytes += entryKey.Length;
        if (_ranges.Count == Limits.PageScannedEntriesMax || _rangeBytes > Limits.PageBytesMax)
        {
            throw new TombstonesOverwhelmException($"one partition has more than {_ranges.Count} range tombstones, or {_rangeBytes} bytes of them");
        }

        _ranges.Add(new RangeDeletion(entryKey, deletion));
    }

    /// <summary>Adds a row that lies in a slice. Rows must come in the order of the read.</summary>
    public PageEnd Row(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        _scanned++;
        LastLeftOut = default(DeadRows);
        var outer = _ranges.Count == 0 ? _deletion : Deletion.Later(_deletion, (_index ??= new RangeDeletionIndex(_ranges)).At(entryKey));
        if (outer.IsNone)
        {
            Append(entryKey, row);
        }
        else
        {
            _scratch.Truncate(0);
            if (RowMerge.Shadow(row, outer, _scratch))
            {
                Append(entryKey, _scratch.Span);
            }
            else
            {
                _dead++;
            }
        }

        // The partition limit takes precedence over a full page, so that the next page does not resume inside this partition.
        return _partitionLive >= _partitionLimit ? PageEnd.PartitionLimit : IsFull ? PageEnd.Page : PageEnd.None;
    }

    /// <inheritdoc/>
    bool IRowSelector.TrySelect(ReadOnlySpan<byte> row, ReadOnlySpan<byte> since, PooledBuffer destination)
    {
        var before = destination.Length;
        if (!RowSelection.TryApply(row, since, _columns, _nowSeconds, destination, _scratch))
        {
            return false;
        }

        // If the row has unmerged writes, comparing lengths cannot show whether columns were left out, so assume that they were.
        _isCut |= !since.IsEmpty || destination.Length - before < row.Length;
        return true;
    }

    /// <summary>Adds dead rows that an earlier read has scanned to the hash of omitted rows.</summary>
    public void LeaveOut(in DeadRows rows) => _leftOut += rows;

    /// <summary>Counts a scanned entry that lies in no slice.</summary>
    public PageEnd Skipped()
    {
        _scanned++;
        return IsFull ? PageEnd.Page : PageEnd.None;
    }

    /// <param name="limited">True if the per-partition limit ended the partition.</param>
    public void EndPartition(bool limited)
    {
        var isWanted = _tester?.HoldsWithoutRows(_partitionKey.Span) != false;
        if (!_opened && isWanted && (!ReportedDeletion(_deletion).IsNone || _ranges.Exists(range => !ReportedDeletion(range.Deletion).IsNone) || _static.Length > 0))
        {
            Open();
        }

        if (_opened)
        {
            _writer.EndPartition(limited);
        }

        if (_partitionLive == 0 && !_resumed && isWanted && _static.Length > 0 && RowMerge.IsLive(_static.Span, _nowSeconds))
        {
            _live++;
        }
    }

    /// <summary>Ends the partition if <see cref="Row"/> returned a limit. Returns true if the page ended too.</summary>
    public bool EndAt(PageEnd end, ReadOnlySpan<byte> entryKey)
    {
        if (end == PageEnd.None)
        {
            return false;
        }

        EndPartition(limited: end == PageEnd.PartitionLimit);
        if (end == PageEnd.Page)
        {
            FinishStopped(entryKey);
        }

        return end == PageEnd.Page;
    }

    /// <summary>Ends the reply as complete.</summary>
    public void Finish() => _writer.Finish(LeftOut());

    /// <summary>Ends the reply early, complete up to this entry of the last partition, or to its end if the key is empty.</summary>
    public void FinishStopped(ReadOnlySpan<byte> entryKey) => _writer.FinishStopped(_token, _partitionKey.Span, entryKey, LeftOut());

    public void Clear()
    {
        _response.Clear();
        _partitionKey.Clear();
        _static.Clear();
        _scratch.Clear();
        _purged.Clear();
        _selected.Clear();
        _ranges.Clear();
        _index = null;
    }

    private UInt128? LeftOut() => _leftOut.Count == 0 && !_isCut ? null : _leftOut.Hash;

    /// <summary>Reduces a live row to the requested columns.</summary>
    private ReadOnlySpan<byte> Selected(ReadOnlySpan<byte> row)
    {
        if (_columns is null)
        {
            return row;
        }

        _selected.Truncate(0);
        if (!RowSelection.TryApply(row, _columns, _nowSeconds, _selected) || _selected.Length == row.Length)
        {
            return row;
        }

        _isCut = true;
        return _selected.Span;
    }

    /// <summary>Returns an unshadowed row without its purgeable data; empty if nothing is left.</summary>
    private ReadOnlySpan<byte> WithoutPurgeable(ReadOnlySpan<byte> row)
    {
        if (_horizon == default || RowPurge.OldestPurgeable(row) >= _horizon.Milliseconds)
        {
            return row;
        }

        _purged.Truncate(0);
        RowPurge.Apply(row, _horizon, _purged);
        return _purged.Span;
    }

    /// <summary>Returns the deletion to report in the reply: none if the deletion is purgeable. An unreported deletion still shadows rows.</summary>
    private Deletion ReportedDeletion(Deletion deletion) => RowPurge.IsPurgeable(deletion, _horizon) ? Deletion.None : deletion;

    private void Append(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> whole)
    {
        if (_tester?.Holds(_partitionKey.Span, entryKey, whole) == false)
        {
            // The row fails the filter but may be live, so it must not be cached as dead.
            LastLeftOut = null;
            return;
        }

        var row = WithoutPurgeable(Selected(whole));
        if (row.IsEmpty)
        {
            _dead++;
            return;
        }

        var isLive = RowMerge.IsLive(row, _nowSeconds);
        _dead += isLive ? 0 : 1;
        if (!isLive && _isLiveOnly)
        {
            LastLeftOut = default(DeadRows) with { DeadFrom = RowMerge.LastExpiry(row) };
            return;
        }

        if (!isLive && _isBrief)
        {
            var dead = DeadRows.Of(MeaningHash.OfKey(_partition ??= MeaningHash.OfKey(_partitionKey.Span), entryKey), row);
            LastLeftOut = dead;
            _leftOut += dead;
            return;
        }

        LastLeftOut = null;
        if (!_opened)
        {
            Open();
        }

        _writer.Row(entryKey, row);
        if (isLive)
        {
            _live++;
            _partitionLive++;
        }
    }

    private void Open()
    {
        _opened = true;
        _writer.BeginPartition(_token, _partitionKey.Span, ReportedDeletion(_deletion));
        foreach (var range in _ranges)
        {
            if (!ReportedDeletion(range.Deletion).IsNone)
            {
                _writer.Range(range.EntryKey.Span, range.Deletion);
            }
        }

        _writer.Static(_static.Span);
    }
}

/// <summary>Why a page ends after a row.</summary>
internal enum PageEnd : byte
{
    None = 0,

    /// <summary>The partition has reached the command's per-partition limit of live rows.</summary>
    PartitionLimit,

    /// <summary>The page has reached its limit of live rows, bytes or scanned entries.</summary>
    Page,
}
