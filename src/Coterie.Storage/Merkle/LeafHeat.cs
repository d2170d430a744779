using Coterie.Model.Rows;

namespace Coterie.Storage.Merkle;

/// <summary>
/// A leaky bucket of a Merkle leaf's writes. It overflows if the leaf gets more writes a minute than half its number of entries. Reading
/// the whole leaf for each comparison is then cheaper than reading each written row twice.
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

    /// <summary>Fewer writes to a table in one period are never a burst.</summary>
    private const int BurstMin = 4_096;

    public bool IsHot => Level >= 1;

    /// <summary>Whether a table's writes in one period would make its average leaf hot. This shows much sooner than in any leaf.</summary>
    public static bool IsBurst(long writes, long entries) => writes > BurstMin && writes * EntriesPerWrite > entries * LeakPerPeriod;

    public bool IsCoolIn(int period) => LevelIn(period) < CoolLevel;

    public LeafHeat With(int writes, long entries, int period) =>
        new(Math.Min(1, LevelIn(period) + ((float)writes * EntriesPerWrite / Math.Max(entries, EntriesMin))), period);

    /// <summary>The heat after a rehash. Even a hot leaf is then tracked for some writes, which often outlasts a comparison.</summary>
    public LeafHeat Cooled(int period) => new(Math.Min(LevelIn(period), CoolLevel), period);

    private float LevelIn(int period) => Math.Max(0, Level - ((period - Period) * LeakPerPeriod));
}
