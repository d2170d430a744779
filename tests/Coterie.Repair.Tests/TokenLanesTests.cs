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
        Assert.All(parts, static part => Assert.NotEmpty(part));
        Assert.Equal(ranges, Joined(parts.SelectMany(static part => part)));
        var widest = parts.Max(static part => part.Sum(WidthOf));
        Assert.InRange(widest, 1, (ranges.Sum(WidthOf) / lanes) + 1);
    }

    [Fact]
    public void The_rest_from_a_token_on_includes_that_token_and_no_other_that_the_ranges_lack() =>
        Assert.Equal([Span(14, 20), Span(30, 40)], TokenLanes.From([Span(0, 5), Span(10, 20), Span(30, 40)], new Token(15)));

    private static TokenSpan Span(long start, long end) => new(new Token(start), new Token(end));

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
