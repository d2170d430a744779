namespace Coterie.Storage.Merkle;

/// <summary>
/// Says which leaves have rested for long enough to be read. A hash saves reading the leaf when replicas are compared, about once a minute: that of a leaf which is written
/// to again before was for nothing. So a leaf to which that has happened must rest longer the next time. Its owner holds a lock.
/// </summary>
/// <remarks>
/// A table of millions of rows that is written to all over has no leaf that stays as it is for a minute. Reading each as soon as it had rested for a moment took as much
/// processor time as the writes themselves.
/// </remarks>
internal sealed class LeafRest
{
    /// <summary>So many periods of some seconds, about a minute, make a hash worthwhile.</summary>
    private const int Worthwhile = 12;

    private const int UnrestMax = 3;

    // The number of the last batch of each period.
    private readonly long[] _last = new long[2 << UnrestMax];
    private long _period;

    public void EndPeriod(long batch) => _last[++_period % _last.Length] = batch;

    /// <summary>For one period at least, and for twice as many with each time that reading it was for nothing.</summary>
    public bool HasRested(Leaf leaf) => leaf.LastBatch <= _last[(_period + 1 + _last.Length - (2 << leaf.Unrest)) % _last.Length];

    /// <summary>It was clean, and is written to.</summary>
    public void End(Leaf leaf) => leaf.Unrest = _period - leaf.CleanSince < Worthwhile ? Math.Min(leaf.Unrest + 1, UnrestMax) : 0;

    /// <summary>Takes the place of one that was read.</summary>
    public void Begin(Leaf leaf, Leaf before) => (leaf.Unrest, leaf.CleanSince) = (before.Unrest, _period);
}
