namespace Coterie.Quorum;

/// <summary>Binomial probabilities for n replicas that fail independently. It sums the probabilities of failure rather than of success, because an availability
/// very close to 1 would lose its precision to rounding.</summary>
public static class Binomial
{
    /// <summary>The number of ways to choose k of n; 0 if k is out of range.</summary>
    public static long Choose(int n, int k)
    {
        if (k < 0 || k > n)
        {
            return 0;
        }

        var ways = 1L;
        for (var i = 1; i <= k; i++)
        {
            ways = ways * (n - k + i) / i;
        }

        return ways;
    }

    /// <summary>The probability that fewer than <paramref name="required"/> of <paramref name="n"/> replicas are up.</summary>
    /// <param name="up">The probability that one replica is up, from 0 to 1.</param>
    public static double FewerThan(int required, int n, double up)
    {
        var chance = 0.0;
        for (var k = 0; k < Math.Min(required, n + 1); k++)
        {
            chance += Choose(n, k) * Math.Pow(up, k) * Math.Pow(1 - up, n - k);
        }

        return Math.Min(1, chance);
    }
}
