using System.Collections.Immutable;
using Coterie.Cluster.Ring;

namespace Coterie.Repair.Exchanges;

/// <summary>Splits token ranges evenly so that parts of an exchange can run in parallel. No partition spans two parts.</summary>
internal static class TokenLanes
{
    /// <summary>Returns at most the given number of non-empty parts, each in token order.</summary>
    public static List<ImmutableArray<TokenSpan>> Of(ImmutableArray<TokenSpan> ranges, int lanes)
    {
        var share = (ranges.Aggregate(UInt128.Zero, static (sum, span) => sum + WidthOf(span)) / (uint)lanes) + 1;
        var parts = new List<ImmutableArray<TokenSpan>>();
        var part = ImmutableArray.CreateBuilder<TokenSpan>();
        var room = share;
        foreach (var range in ranges)
        {
            var left = range;
            while (WidthOf(left) >= room)
            {
                var cut = new Token((long)((Int128)left.Start.Value + (Int128)room));
                part.Add(left with { End = cut });
                parts.Add(part.ToImmutable());
                part.Clear();
                (left, room) = (left with { Start = cut }, share);
            }

            if (WidthOf(left) > 0)
            {
                part.Add(left);
                room -= WidthOf(left);
            }
        }

        if (part.Count > 0)
        {
            parts.Add(part.ToImmutable());
        }

        return parts;
    }

    /// <summary>The parts of the ranges from the given token on.</summary>
    public static ImmutableArray<TokenSpan> From(ImmutableArray<TokenSpan> ranges, Token first) =>
    [
        .. from span in ranges
           where span.End.Value >= first.Value
           select span.Start.Value < first.Value ? span with { Start = new Token(first.Value - 1) } : span,
    ];

    private static UInt128 WidthOf(TokenSpan span) => (UInt128)((Int128)span.End.Value - span.Start.Value);
}
