using Coterie.Storage.Cache;

namespace Coterie.Storage.Tests;

public sealed class BlockCacheOddsTests
{
    private const int Reads = 20_000;

    [Theory]
    [InlineData(1.0, 1, 1)]
    [InlineData(0.7, 0.99, 1)]
    [InlineData(0.2, 0, 0.15)]
    [InlineData(0.0, 0.03, 0.1)]
    public void Lookups_are_tried_if_enough_of_them_succeed(double hitShare, double triedMin, double triedMax) =>
        Assert.InRange(ShareTried(new BlockCacheOdds(), hitShare), triedMin, triedMax);

    [Fact]
    public void Lookups_are_tried_again_once_the_cache_is_warm()
    {
        var odds = new BlockCacheOdds();
        ShareTried(odds, hitShare: 0);
        Assert.InRange(ShareTried(odds, hitShare: 0.9), 0.99, 1);
    }

    /// <summary>Each read looks for an absent partition header, and then for its row.</summary>
    private static double ShareTried(BlockCacheOdds odds, double hitShare)
    {
        var (random, tried) = (new Random(1), 0);
        for (var read = 0; read < Reads; read++)
        {
            if (!odds.TakeSkip())
            {
                odds.Note(GetResult.Absent);
                odds.Note(random.NextDouble() < hitShare ? GetResult.Found : GetResult.NotCached);
                tried++;
            }
        }

        return (double)tried / Reads;
    }
}
