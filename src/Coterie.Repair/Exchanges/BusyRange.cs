using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;

namespace Coterie.Repair.Exchanges;

/// <summary>
/// A key range whose hashes on two replicas probably differ only because of writes in flight. Many such ranges are split in one step. A
/// range that is a single leaf has its hashes compared a few more times before its rows are read. That costs no row reads, and the range
/// counts as equal as soon as the hashes match once.
/// </summary>
/// <param name="Rechecks">How often this same range has been hashed again.</param>
/// <param name="At">When it was last hashed.</param>
internal readonly record struct BusyRange(long Count, int Rechecks, TimeSpan At)
{
    /// <summary>About this many ranges are hashed in one step.</summary>
    public const int PartsPerStep = Limits.TreeRangesMax * 3 / 4;

    private const int RechecksMax = 3;
    private const int LeafEntries = 1 << EntryHash.LeafBitsMin;

    /// <summary>The fewest entries of a busy range. A smaller range is cheaper to read than to wait for.</summary>
    private const int EntriesMin = 64;

    /// <summary>
    /// The most bytes that a busy range's two bounds may have together. Longer bounds would make a step take too much memory.
    /// </summary>
    private const int BoundBytesMax = 2 * 1024;

    /// <summary>Writes in flight can explain entry counts that differ by up to the count divided by this number.</summary>
    private const int Share = 8;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);

    /// <summary>An estimate of the number of parts that a split gives; 1 if it is not worth trying.</summary>
    public int Parts => Rechecks > 0 ? 1 : (int)Math.Clamp(Count / LeafEntries, 1, Limits.TreePartsMax);

    public TimeSpan RecheckAt => At + (FirstPause * (1 << (2 * Rechecks)));

    /// <summary>
    /// Whether the answer's hashes came mostly from stored leaves, so that asking again is cheap. Below format level 13, a leaf that is
    /// written to is read for each answer.
    /// </summary>
    public static bool IsCheap(RangeHashes answer) => answer.RowsRead <= answer.Hashes.Sum(static hash => (double)hash.Count) / Share;

    /// <summary>Returns a busy range if writes in flight may explain why the two hashes differ.</summary>
    /// <returns>Null if the difference must be resolved now.</returns>
    public static BusyRange? Of(KeyRange range, RangeHash mine, RangeHash theirs, int rechecks, TimeSpan now) =>
        (mine.HasRecent || theirs.HasRecent) && mine.Count >= EntriesMin && Math.Abs(mine.Count - theirs.Count) <= mine.Count / Share
        && rechecks < RechecksMax && range.Lower.Length + range.Upper.Length <= BoundBytesMax
            ? new BusyRange(mine.Count, rechecks, now)
            : null;
}
