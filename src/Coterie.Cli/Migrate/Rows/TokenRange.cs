namespace Coterie.Cli.Migrate.Rows;

/// <summary>The tokens greater than <paramref name="After"/> and up to <paramref name="Last"/>.</summary>
internal readonly record struct TokenRange(long After, long Last)
{
    /// <summary>Returns one of several equal parts of the ring. The parts exclude only the minimum token, which no key has.</summary>
    public static TokenRange Part(int index, int count)
    {
        return new TokenRange(Bound(index), index + 1 == count ? long.MaxValue : Bound(index + 1));

        long Bound(int at) => (long)(((Int128)1 << 64) * at / count + long.MinValue);
    }
}
