using Coterie.Model.Reads;
using Coterie.Replica.Reads.Isolation;
using Coterie.Replica.Reads.Tombstones;
using Coterie.Storage;

namespace Coterie.Replica.Reads;

/// <summary>Tracks ranges of dead rows during one scan of a partition: skips the cached ones, and caches new ones.</summary>
/// <remarks>Construct this before creating the cursor, and call Open afterwards, so that skipped ranges are valid in the cursor's snapshot.</remarks>
internal ref struct DeadRangeScan : IDisposable
{
    /// <summary>The fewest dead rows that are worth caching.</summary>
    private const int RowsMin = 64;

    /// <summary>A read of live rows only also caches shorter runs among many dead rows, until the partition has this many ranges.</summary>
    private const int ShortRunsMax = 128;

    private readonly TombstoneCache _notes;
    private readonly WriteWatch _watch;
    private readonly DeadRangeView _view;
    private readonly bool _isReversed;
    private DeadRange[] _known = [];
    private ReadOnlySpan<byte> _lower;
    private ReadOnlySpan<byte> _upper;

    /// <summary>Where the current run of dead rows began; null if the last row was live.</summary>
    private byte[]? _began;
    private DeadRows _dead;
    private long _deadFrom;
    private int _rows;

    /// <summary>Whether the current run begins or ends at a cached range, which it can then extend.</summary>
    private bool _touchesKnown;
    private int _allRows;
    private int _added;

    /// <param name="prefix">The partition's data key prefix.</param>
    public DeadRangeScan(ReadSource source, ReadOnlySpan<byte> prefix, in DeadRangeView view, bool isReversed)
    {
        _notes = source.Tombstones;
        _view = view;
        _isReversed = isReversed;
        _watch = source.Watch(prefix);
    }

    /// <summary>Whether the cursor was moved past a cached range.</summary>
    public bool HasSkipped { get; private set; }

    /// <summary>Whether this is a read of live rows only, in a partition that is known to have many dead rows.</summary>
    private readonly bool CachesGaps => _view.IsLiveOnly && (_allRows >= RowsMin || _known is [{ IsLiveOnly: true }, ..]);

    /// <summary>
    /// Whether to cache the current run. Lines of a cart come and go one at a time, each between two cached ranges. So a read of live rows
    /// only caches even the shortest run there, and every gap between two live rows stays one range.
    /// </summary>
    private readonly bool IsWorthCaching =>
        _rows >= RowsMin || (CachesGaps && (_touchesKnown || (_rows > 0 && _known.Length + _added < ShortRunsMax)));

    /// <summary>Starts a scan of the rows with <c>lower ≤ entry key &lt; upper</c>.</summary>
    public void Open(ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        _known = _notes.DeadRangesOf(_watch);
        _lower = lower;
        _upper = upper;
        _began = (_isReversed ? upper : lower).ToArray();
    }

    /// <summary>If the row is in a cached range of dead rows, moves the cursor past that range and returns true.</summary>
    public bool TrySkip(ReadOnlySpan<byte> entryKey, IStorageCursor cursor, out DeadRows skipped)
    {
        skipped = default;
        var at = _known.Length == 0 ? -1 : TombstoneCache.FirstAfter(_known, entryKey) - 1;
        if (at < 0 || !_known[at].Contains(entryKey) || !IsUsable(at))
        {
            return false;
        }

        skipped = Skip(at, cursor);
        return true;
    }

    /// <summary>In a read of live rows only, moves the cursor past a cached range that begins right after the last live row.</summary>
    public void SkipGap(IStorageCursor cursor)
    {
        if (CachesGaps && _rows == 0 && _began is { } began && TombstoneCache.FirstAfter(_known, began) - 1 is >= 0 and var at
            && began.AsSpan().SequenceEqual(_isReversed ? _known[at].To : _known[at].From) && IsUsable(at))
        {
            Skip(at, cursor);
        }
    }

    /// <summary>Records a scanned row.</summary>
    /// <param name="leftOut">The summary of the row if the reply omitted it as dead; null if the row is not known to be dead.</param>
    public void Row(ReadOnlySpan<byte> entryKey, in DeadRows? leftOut)
    {
        if (leftOut is not { } dead)
        {
            EndAt(IsWorthCaching ? Bound(entryKey, after: _isReversed) : []);
            _began = CachesGaps ? Bound(entryKey, after: !_isReversed) : null;
            return;
        }

        // Cache a long run with nothing to report as a range of its own, since a write only splits such a range instead of invalidating it.
        if (dead.Count > 0 && _dead.Count == 0 && _rows >= RowsMin)
        {
            EndAt(Bound(entryKey, after: _isReversed));
            _began = Bound(entryKey, after: _isReversed);
        }

        _began ??= Bound(entryKey, after: _isReversed);
        _rows++;
        _allRows++;
        _deadFrom = Math.Max(_deadFrom, dead.DeadFrom);
        _dead += dead.Count == 0 ? default : dead;
        if (_dead.Count > 0 && _rows == DeadRange.RowsMax)
        {
            var end = Bound(entryKey, after: !_isReversed);
            EndAt(end);
            _began = end;
        }
    }

    /// <summary>Ends the scan after this row, because the page is full.</summary>
    public void EndAfter(ReadOnlySpan<byte> entryKey) => EndAt(IsWorthCaching ? Bound(entryKey, after: !_isReversed) : []);

    /// <summary>Ends the scan at the end of the slice.</summary>
    public void End() => EndAt((_isReversed ? _lower : _upper).ToArray());

    public readonly void Dispose() => _notes.End(_watch);

    private static byte[] Bound(ReadOnlySpan<byte> entryKey, bool after) => after ? [.. entryKey, 0] : entryKey.ToArray();

    /// <summary>Whether a cached range is valid for this scan. A range with dead rows to report must also lie entirely within the scan's bounds.</summary>
    private readonly bool IsUsable(int at) => _known[at].HoldsFor(_view)
        && (_known[at].IsSilent || (_known[at].From.AsSpan().SequenceCompareTo(_lower) >= 0 && _known[at].To.AsSpan().SequenceCompareTo(_upper) <= 0));

    private readonly int Next(int at) => _isReversed ? at - 1 : at + 1;

    private readonly bool Touch(int at, int next) => _isReversed ? _known[next].Touches(_known[at]) : _known[at].Touches(_known[next]);

    /// <summary>Moves the cursor past a cached range and those that touch it, and returns the dead rows that they report.</summary>
    private DeadRows Skip(int at, IStorageCursor cursor)
    {
        HasSkipped = _touchesKnown = true;
        EndAt(_isReversed ? _known[at].To : _known[at].From);
        var skipped = _known[at].Dead;
        for (var next = Next(at); next >= 0 && next < _known.Length && IsUsable(next) && Touch(at, next); next = Next(at))
        {
            skipped += _known[next].Dead;
            at = next;
        }

        _touchesKnown = true;
        _began = _isReversed ? _known[at].From : _known[at].To;
        cursor.SkipTo([.. _watch.Prefix, .. _began]);
        return skipped;
    }

    private void EndAt(byte[] end)
    {
        var (from, to) = _isReversed ? (end, _began) : (_began, end);
        if (IsWorthCaching && from is not null && to is not null && from.AsSpan().SequenceCompareTo(to) < 0)
        {
            _added++;
            var range = new DeadRange(from, to, _view.Horizon, _rows, _dead) { IsLiveOnly = _view.IsLiveOnly, DeadFrom = _deadFrom };
            _notes.Add(_watch, range);
        }

        _dead = default;
        _deadFrom = _rows = 0;
        _touchesKnown = false;
        _began = null;
    }
}
