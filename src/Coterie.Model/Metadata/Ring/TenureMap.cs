using System.Collections.Immutable;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The <see cref="Tenure"/> of each range of a keyspace. Immutable.</summary>
/// <param name="Spans">In order of tokens, each up to its end; neighbours differ, and the last ends with the ring. Empty: no range has ever moved.</param>
public sealed record TenureMap(ImmutableArray<TenureSpan> Spans)
{
    public static TenureMap First { get; } = new([]);

    public IEnumerable<Token> Ends => Spans.Select(static span => span.End);

    /// <summary>The tenures of ranges that were held back when others moved.</summary>
    public IEnumerable<Tenure> HeldBack => Spans.Select(static span => span.Tenure).Where(static tenure => tenure.HeldBack is not null);

    public Tenure Of(Token token) => token.FindRange(Spans.AsSpan(), static span => span.End) is var at && at < Spans.Length ? Spans[at].Tenure : Tenure.First;

    public bool Equals(TenureMap? other) => other is not null && Spans.SequenceEqual(other.Spans);

    public override int GetHashCode() => Spans.Length;

    /// <summary>After an entry: what others keep than before, or the same in another role, begins anew.</summary>
    /// <param name="before">All ranges before it.</param>
    /// <param name="after">All ranges after it, as far as who keeps them is concerned.</param>
    /// <param name="epoch">Of the entry.</param>
    /// <param name="nextStorageId">As of the entry.</param>
    internal static TenureMap After(IReadOnlyList<PlacedRange> before, IReadOnlyList<PlacedRange> after, Epoch epoch, uint nextStorageId)
    {
        var next = new Dictionary<(UInt128, RangeKeepers, RangeKeepers), Tenure>();
        var spans = ImmutableArray.CreateBuilder<TenureSpan>();
        int past = 0, present = 0;
        while (past < before.Count && present < after.Count)
        {
            var (was, now) = (before[past], after[present]);
            var end = was.End.CompareTo(now.End) < 0 ? was.End : now.End;
            past += was.End == end ? 1 : 0;
            present += now.End == end ? 1 : 0;
            var (from, to) = (RangeKeepers.Of(was), RangeKeepers.Of(now));
            var tenure = now.Tenure;
            if (!from.Equals(to))
            {
                // One for all ranges that have been together and stay so, and for no others.
                var known = next.TryGetValue((tenure.Name, from, to), out var same);
                tenure = known ? same! : next[(tenure.Name, from, to)] = tenure.Next(epoch, nextStorageId, from, to);
            }

            if (spans.Count > 0 && spans[^1].Tenure.Name == tenure.Name)
            {
                spans[^1] = spans[^1] with { End = end };
            }
            else
            {
                spans.Add(new TenureSpan(end, tenure));
            }
        }

        return spans is [{ Tenure.Name: var only }] && only == 0 ? First : new TenureMap(spans.ToImmutable());
    }
}

/// <summary>The tokens up to <paramref name="End"/>, from where the span before it ends.</summary>
public readonly record struct TenureSpan(Token End, Tenure Tenure);
