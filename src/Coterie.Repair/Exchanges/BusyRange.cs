using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;

namespace Coterie.Repair.Exchanges;

/// <summary>
/// A range whose hashes probably differ only because of writes in flight. Many such ranges are split in one step. A leaf is hashed a few
/// more times before its rows are read: that costs no reads, and it is enough that the two hashes are equal once.
/// </summary>
/// <param name="Rechecks">How often this same range has been hashed again.</param>
/// <param name="At">When it was last hashed.</param>
internal readonly record struct BusyRange(long Count, int Rechecks, TimeSpan At)
{
    /// <summary>About this many ranges are hashed in one step.</summary>
    public const int PartsPerStep = Limits.TreeRangesMax * 3 / 4;

    private const int RechecksMax = 3;
    private const int LeafEntries = 1 << EntryHash.LeafBitsMin;

    /// <summary>Fewer rows are cheaper to read than to wait for.</summary>
    private const int EntriesMin = 64;

    /// <summary>Longer bounds would make a step take too much memory.</summary>
    private const int BoundBytesMax = 2 * 1024;

    /// <summary>Writes in flight explain a difference of up to this share of the entries.</summary>
    private const int Share = 8;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);

    /// <summary>An estimate of the number of parts that a split gives; 1 if it is not worth trying.</summary>
    public int Parts => Rechecks > 0 ? 1 : (int)Math.Clamp(Count / LeafEntries, 1, Limits.TreePartsMax);

    public TimeSpan RecheckAt => At + (FirstPause * (1 << (2 * Rechecks)));

    /// <summary>Whether the hashes came from stored leaves. Hot leaves, and members on 0.10.0, read rows for each answer.</summary>
    public static bool IsCheap(RangeHashes answer) => answer.RowsRead <= answer.Hashes.Sum(static hash => (double)hash.Count) / Share;

    /// <returns>Null if the difference must be resolved now.</returns>
    public static BusyRange? Of(KeyRange range, RangeHash mine, RangeHash theirs, int rechecks, TimeSpan now) =>
        (mine.HasRecent || theirs.HasRecent) && mine.Count >= EntriesMin && Math.Abs(mine.Count - theirs.Count) <= mine.Count / Share
        && rechecks < RechecksMax && range.Lower.Length + range.Upper.Length <= BoundBytesMax
            ? new BusyRange(mine.Count, rechecks, now)
            : null;
}
