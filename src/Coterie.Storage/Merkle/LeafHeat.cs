using Coterie.Model.Rows;

namespace Coterie.Storage.Merkle;

/// <summary>
/// Measures how often a Merkle leaf is written, as a leaky bucket. The bucket overflows, and the leaf is hot, if the leaf gets more
/// writes a minute than half its number of entries. Reading the whole leaf for each comparison is then cheaper than tracking it,
/// which reads each written row twice.
/// </summary>
/// <param name="Level">From 0 to 1, where 1 stands for a quarter of the leaf's entries.</param>
/// <param name="Period">The period of about five seconds in which the level was last computed.</param>
internal readonly record struct LeafHeat(float Level, int Period)
{
    private const float LeakPerPeriod = 1f / 6;
    private const float CoolLevel = 0.5f;
    private const int EntriesPerWrite = 4;

    /// <summary>Smaller leaves count as this large, so that a few writes never make a leaf hot.</summary>
    private const int EntriesMin = 1 << EntryHash.LeafBitsMin;

    /// <summary>The lower limit for a burst: a table must get more writes than this in one period.</summary>
    private const int BurstMin = 4_096;

    public bool IsHot => Level >= 1;

    /// <summary>
    /// Whether a table's writes in one period are a burst: at that rate, its average leaf would become hot. The table's total shows this
    /// much sooner than any single leaf does.
    /// </summary>
    public static bool IsBurst(long writes, long entries) => writes > BurstMin && writes * EntriesPerWrite > entries * LeakPerPeriod;

    public bool IsCoolIn(int period) => LevelIn(period) < CoolLevel;

    public LeafHeat With(int writes, long entries, int period) =>
        new(Math.Min(1, LevelIn(period) + ((float)writes * EntriesPerWrite / Math.Max(entries, EntriesMin))), period);

    /// <summary>
    /// Returns the heat after a rehash, which is capped at half. Even a hot leaf is then tracked for some more writes, which is often long
    /// enough for a comparison to finish.
    /// </summary>
    public LeafHeat Cooled(int period) => new(Math.Min(LevelIn(period), CoolLevel), period);

    private float LevelIn(int period) => Math.Max(0, Level - ((period - Period) * LeakPerPeriod));
}
