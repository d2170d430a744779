using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Time;

namespace Coterie.Replica.Reads.Tombstones;

/// <summary>A range of dead rows that a read found: no row with <c>From ≤ entry key &lt; To</c> is live.</summary>
/// <param name="Horizon">That read's horizon. Data that was purgeable under it is purgeable under any later one.</param>
/// <param name="Rows">The number of rows in the range, including shadowed and purgeable ones.</param>
/// <param name="Dead">The dead rows that a reply must still report. If there are none, the range is called silent.</param>
internal sealed record DeadRange(byte[] From, byte[] To, CreationTime Horizon, int Rows, DeadRows Dead)
{
    /// <summary>The most rows in a range that has dead rows to report. One write into such a range forces all of its rows to be read again.</summary>
    public const int RowsMax = 1_024;

    public bool IsSilent => Dead.Count == 0;

    /// <summary>Whether the range is for reads of live rows only. It is silent, even if other reads must report its rows.</summary>
    public bool IsLiveOnly { get; init; }

    /// <summary>In a range that <see cref="IsLiveOnly"/>, the time in Unix seconds from which all of its rows are dead.</summary>
    public long DeadFrom { get; init; }

    /// <summary>Whether the range is valid under its own horizon, meaning that this horizon purges none of the dead rows that the range reports.</summary>
    private bool IsCurrent => IsSilent || Horizon.Milliseconds <= Dead.SweptFrom;

    /// <summary>Whether a read with this horizon, time and reply form may use the cached range, because scanning the rows would give the same result.</summary>
    public bool HoldsFor(in DeadRangeView view) => Horizon.Milliseconds <= view.Horizon.Milliseconds
        && IsLiveOnly == view.IsLiveOnly && (!IsLiveOnly || DeadFrom <= view.NowSeconds)
        && (IsSilent || (view.IsBrief && view.Horizon.Milliseconds <= Dead.SweptFrom && Dead.DeadFrom <= view.NowSeconds));

    /// <summary>Whether a write of this entry may change the range. A range or partition deletion cannot change a range with no dead rows to report.</summary>
    public bool IsChangedBy(ReadOnlySpan<byte> entryKey)
    {
        switch ((EntryKind)entryKey[0])
        {
            case EntryKind.Row:
                return Contains(entryKey);
            case EntryKind.RangeTombstone when !IsSilent:
                EntryKey.ReadRangeTombstone(entryKey, out var start, out var end);
                return From.AsSpan().SequenceCompareTo(end) < 0 && start.SequenceCompareTo(To) < 0;
            default:
                return entryKey[0] == (byte)EntryKind.Header && !IsSilent;
        }
    }

    public bool Contains(ReadOnlySpan<byte> entryKey) => From.AsSpan().SequenceCompareTo(entryKey) <= 0 && entryKey.SequenceCompareTo(To) < 0;

    public bool Overlaps(DeadRange other) => From.AsSpan().SequenceCompareTo(other.To) < 0 && other.From.AsSpan().SequenceCompareTo(To) < 0;

    /// <summary>Whether to keep this range instead of an overlapping one: true if this range has a later horizon, or covers the whole other range.</summary>
    public bool IsBetterThan(DeadRange other) => Horizon.Milliseconds > other.Horizon.Milliseconds
        || (From.AsSpan().SequenceCompareTo(other.From) <= 0 && other.To.AsSpan().SequenceCompareTo(To) <= 0 && (IsSilent || other.Horizon.Milliseconds <= Dead.SweptFrom));

    public bool Touches(DeadRange next) => To.AsSpan().SequenceEqual(next.From);

    /// <summary>Whether the next range is adjacent, and the two can be merged without loss.</summary>
    public bool Joins(DeadRange next) => Touches(next) && ((IsSilent && next.IsSilent) || (Rows + next.Rows <= RowsMax && With(next).IsCurrent));

    /// <summary>Returns the union with a range that touches this one. Silent ranges may also overlap.</summary>
    public DeadRange With(DeadRange other) => this with
    {
        From = From.AsSpan().SequenceCompareTo(other.From) <= 0 ? From : other.From,
        To = To.AsSpan().SequenceCompareTo(other.To) >= 0 ? To : other.To,
        Horizon = Horizon.Milliseconds < other.Horizon.Milliseconds ? other.Horizon : Horizon,
        Rows = (int)Math.Min((long)Rows + other.Rows, int.MaxValue),
        Dead = Dead + other.Dead,
        DeadFrom = Math.Max(DeadFrom, other.DeadFrom),
    };
}

/// <summary>The horizon, time and reply form under which a read evaluates rows.</summary>
internal readonly record struct DeadRangeView(CreationTime Horizon, long NowSeconds, bool IsBrief, bool IsLiveOnly);
