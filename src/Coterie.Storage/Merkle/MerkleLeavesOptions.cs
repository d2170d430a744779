namespace Coterie.Storage.Merkle;

public sealed record MerkleLeavesOptions
{
    /// <summary>How long a write counts as recent. It must exceed the time that a write may take to reach all its replicas.</summary>
    public TimeSpan RecentWindow { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The number of keys tracked per window.</summary>
    public int RecentMax { get; init; } = Limits.RecentKeysMax;

    /// <summary>The memory for writes to leaves that are being read. A leaf that gets a write beyond that must be read again.</summary>
    public int LaterBytesMax { get; init; } = 3 * 1024 * 1024;

    /// <summary>The most leaves whose sums are not stored with each write, because they are written so often.</summary>
    public int HotMax { get; init; } = 2_048;

    /// <summary>
    /// How often a leaf must be written again without a pause to become hot. Scattered writes often hit a leaf twice. Making it hot then
    /// would save nothing, and all replicas would read it after a crash.
    /// </summary>
    public ushort HotRepeats { get; init; } = 32;

    /// <summary>
    /// The limit on the number of leaves of all tables. Above it, leaves become larger instead of more numerous. A leaf takes about 200
    /// bytes of memory, plus its key.
    /// </summary>
    public int LeavesMax { get; init; } = 128 * 1024;
}
