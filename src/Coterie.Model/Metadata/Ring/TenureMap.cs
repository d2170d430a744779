using System.Collections.Immutable;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The <see cref="Tenure"/> of each range of a keyspace. Immutable.</summary>
/// <param name="Spans">
/// The spans in token order, to the end of the ring; adjacent ones have different tenures. Empty if no range has ever moved.
/// </param>
public sealed record TenureMap(ImmutableArray<TenureSpan> Spans)
{
    /// <summary>The first format level at which every moving range has a tenure of its own, also in a keyspace that is newer than the move.</summary>
    internal static FormatLevel NamedSince { get; } = new(11);

    public static TenureMap First { get; } = new([]);

    public IEnumerable<Token> Ends => Spans.Select(static span => span.End);

    /// <summary>The tenures of the ranges whose move was deferred.</summary>
    public IEnumerable<Tenure> HeldBack => Spans.Select(static span => span.Tenure).Where(static tenure => tenure.HeldBack is not null);

    public Tenure Of(Token token) => token.FindRange(Spans.AsSpan(), static span => span.End) is var at && at < Spans.Length ? Spans[at].Tenure : Tenure.First;

    public bool Equals(TenureMap? other) => other is not null && Spans.SequenceEqual(other.Spans);

    public override int GetHashCode() => Spans.Length;

    /// <summary>Computes the map after a metadata entry: a range whose replicas or their roles changed starts a new tenure.</summary>
    /// <param name="before">All ranges before the entry.</param>
    /// <param name="after">All ranges after the entry, with their new replicas but their old tenures.</param>
    /// <param name="metadata">The metadata after the entry.</param>
    internal static TenureMap After(IReadOnlyList<PlacedRange> before, IReadOnlyList<PlacedRange> after, ClusterMetadata metadata)
    {
        var next = new Dictionary<(UInt128, RangeReplicas, RangeReplicas), Tenure>();
        var spans = ImmutableArray.CreateBuilder<TenureSpan>();
        int past = 0, present = 0;
        while (past < before.Count && present < after.Count)
        {
            var (was, now) = (before[past], after[present]);
            var end = was.End.CompareTo(now.End) < 0 ? was.End : now.End;
            past += was.End == end ? 1 : 0;
            present += now.End == end ? 1 : 0;
            var (from, to) = (RangeReplicas.Of(was), RangeReplicas.Of(now));
            var tenure = now.Tenure;
            if (!from.Equals(to) || (tenure.Name == 0 && to.Step is not null && metadata.FormatLevel >= NamedSince))
            {
                // Ranges share a new tenure only if they shared the old one and make the same move.
                var known = next.TryGetValue((tenure.Name, from, to), out var same);
                tenure = known ? same! : next[(tenure.Name, from, to)] = tenure.Next(metadata.Epoch, metadata.NextStorageId, from, to);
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

/// <summary>A token range, from the previous span's end to <paramref name="End"/>, and its tenure.</summary>
public readonly record struct TenureSpan(Token End, Tenure Tenure);
