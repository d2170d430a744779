using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair.Tests;

public sealed class TokenLanesTests
{
    [Theory]
    [InlineData(1, long.MinValue, long.MaxValue)]
    [InlineData(4, long.MinValue, long.MaxValue)]
    [InlineData(4, long.MinValue, -5L, 0L, 100L, 200L, long.MaxValue)]
    [InlineData(4, 10L, 1_000L, 2_000L, 2_010L, 2_020L, 2_030L)]
    [InlineData(3, 0L, 3L)]
    [InlineData(4, 0L, 1L, 7L, 8L)]
    public void Lanes_cover_each_token_once_and_have_about_equal_width(int lanes, params long[] bounds)
    {
        var ranges = bounds.Chunk(2).Select(static pair => new TokenSpan(new Token(pair[0]), new Token(pair[1]))).ToList();

        var parts = TokenLanes.Of([.. ranges], lanes);

        Assert.InRange(parts.Count, 1, lanes);
        Assert.Equal(ranges, Joined(parts.SelectMany(static part => part)));
        var widest = parts.Max(static part => part.Sum(WidthOf));
        Assert.InRange(widest, 1, (ranges.Sum(WidthOf) / lanes) + 1);
    }

    private static decimal WidthOf(TokenSpan span) => (decimal)span.End.Value - span.Start.Value;

    private static List<TokenSpan> Joined(IEnumerable<TokenSpan> spans)
    {
        var joined = new List<TokenSpan>();
        foreach (var span in spans)
        {
            Assert.True(WidthOf(span) > 0);
            if (joined.Count > 0 && joined[^1].End == span.Start)
            {
                joined[^1] = joined[^1] with { End = span.End };
            }
            else
            {
                joined.Add(span);
            }
        }

        return joined;
    }
}
