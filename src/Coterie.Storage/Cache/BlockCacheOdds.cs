namespace Coterie.Storage.Cache;

/// <summary>
/// Decides whether a lookup that may use only cached blocks is worth trying. One that fails has searched filters and indexes for nothing,
/// and is repeated on the I/O pool. So while fewer than a third succeed, most are not tried. Threads race for the counts, which only tune.
/// </summary>
internal sealed class BlockCacheOdds
{
    private const int ScoreMax = 24;
    private const int ScoreOfHit = 2;
    private const int SkipsPerMiss = 16;

    /// <summary>Rises with misses, and falls with hits.</summary>
    private int _score;
    private int _skipsLeft;

    public bool TakeSkip() => _skipsLeft > 0 && --_skipsLeft >= 0;

    /// <summary>An absent key counts for nothing, since filters answer for it, and they are nearly always cached.</summary>
    public void Note(GetResult result)
    {
        if (result == GetResult.NotCached)
        {
            _score = Math.Min(_score + 1, ScoreMax);
            _skipsLeft = _score >= ScoreMax / 2 ? SkipsPerMiss : 0;
        }
        else if (result == GetResult.Found && _score > 0)
        {
            _score = Math.Max(_score - ScoreOfHit, 0);
        }
    }
}
