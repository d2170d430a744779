namespace Coterie.Storage.Merkle;

/// <summary>
/// Decides when a dirty Merkle leaf has been quiet long enough to hash. Replicas are compared about once a minute, so a hash is wasted if
/// the leaf is written again before that; such a leaf waits longer the next time. The owner holds a lock.
/// </summary>
/// <remarks>
/// In a large table with scattered writes, no leaf stays unchanged for a minute. Hashing each after a short pause took as much CPU time as
/// the writes themselves.
/// </remarks>
internal sealed class LeafHashBackoff
{
    /// <summary>The number of periods (a few seconds each, about a minute in all) that a hash must stay valid to be worthwhile.</summary>
    private const int Worthwhile = 12;

    private const int BackoffLevelMax = 3;

    // For each recent period, the number of the last batch written in it.
    private readonly long[] _last = new long[2 << BackoffLevelMax];
    private long _period;

    public void EndPeriod(long batch) => _last[++_period % _last.Length] = batch;

    /// <summary>Whether the leaf has had no write for long enough: one period, roughly doubled for each wasted hash in a row.</summary>
    public bool HasRested(Leaf leaf) => leaf.LastBatch <= _last[(_period + 1 + _last.Length - (2 << leaf.BackoffLevel)) % _last.Length];

    /// <summary>Updates the backoff level when a clean leaf is written.</summary>
    public void End(Leaf leaf) => leaf.BackoffLevel = _period - leaf.CleanSince < Worthwhile ? Math.Min(leaf.BackoffLevel + 1, BackoffLevelMax) : 0;

    /// <summary>Initializes a freshly hashed leaf with the current period and the backoff level of the leaf that it replaces.</summary>
    public void Begin(Leaf leaf, Leaf before) => (leaf.BackoffLevel, leaf.CleanSince) = (before.BackoffLevel, _period);
}
