using System.Collections.Immutable;
using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.PartiQL;

/// <summary>A slice of one partition, which one Query reads.</summary>
/// <param name="Fixed">The leading key attributes that have one value in the whole slice. They include the hash key.</param>
internal readonly record struct KeyRange(Item Fixed, ReadOnlyMemory<byte> Partition, RowSlice Slice);

/// <summary>
/// Finds the key ranges that contain all items that a WHERE clause matches, and puts them in the order of ORDER BY. The ranges may
/// contain other items too, so the whole clause must still be applied as a filter.
/// </summary>
/// <param name="rows">The schema of the table itself, or of the table that stores an index's entries.</param>
internal sealed class KeyRanges(ItemKeySchema key, TableSchema rows)
{
    private static readonly Comparer<ReadOnlyMemory<byte>> ByBytes = Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    private readonly ImmutableArray<KeyAttribute> _hash = [.. key.All.TakeWhile(part => part != key.Range)];

    /// <summary>Returns the value that the condition equates the attribute with, or null if it is another kind of condition.</summary>
    public static ItemValue? EqualityOn(KeyAttribute part, Condition condition) =>
        condition is Comparison { Comparator: Comparator.Equal, Others: [Constant constant] } comparison && IsOn(part, comparison) ? constant.Value : null;

    /// <summary>Returns disjoint ranges in the order in which to read them, or null if only a Scan can find the items.</summary>
    /// <returns>The ranges, and whether each is read backwards.</returns>
    public (List<KeyRange> Ranges, bool IsReversed)? Of(Condition? where, ImmutableArray<OrderTerm> order)
    {
        var alternatives = Alternatives(where);
        if (!alternatives.TrueForAll(FixesHash))
        {
            return order.IsEmpty ? null : throw DynamoException.Validation(where is null
                ? "Must have WHERE clause in the statement when using ORDER BY clause."
                : "Must have at least one non-optional hash key condition in WHERE clause when using ORDER BY clause.");
        }

        var ranges = alternatives.Count <= DynamoLimits.KeyRangesMax ? alternatives.ConvertAll(RangeOf)
            : throw DynamoException.Validation($"Too many decomposed read operations for a given query: it can name at most {DynamoLimits.KeyRangesMax} keys or key ranges");
        var descending = Descending(order, ranges);
        var isReversed = key.All.Skip(_hash.Length).Any(part => descending.Contains(part.Name));
        var ordered = ranges.GroupBy(range => range.Fixed.Where(IsHash)).SelectMany(partition => isReversed ? Enumerable.Reverse(Merged(partition)) : Merged(partition));

        // Stable sorts, from the least significant attribute to the most significant.
        foreach (var (name, _) in _hash.Reverse())
        {
            ordered = descending.Contains(name) ? ordered.OrderByDescending(range => range.Fixed[name]!, ItemValue.Order) : ordered.OrderBy(range => range.Fixed[name]!, ItemValue.Order);
        }

        return ([.. ordered], isReversed);
    }

    private static bool IsOn(KeyAttribute part, Comparison comparison) => comparison.Subject is AttributePath { Steps.Length: 1 } path && path.Attribute == part.Name;

    /// <summary>Joins the ranges of one partition that overlap, so that no item is read twice. Returns them in ascending order.</summary>
    private static List<KeyRange> Merged(IEnumerable<KeyRange> ranges)
    {
        List<KeyRange> merged = [];
        foreach (var range in ranges.OrderBy(static range => range.Slice.Start, ByBytes))
        {
            if (merged is not [.., var last] || ByBytes.Compare(last.Slice.End, range.Slice.Start) <= 0)
            {
                merged.Add(range);
            }
            else if (ByBytes.Compare(last.Slice.End, range.Slice.End) < 0)
            {
                merged[^1] = last with { Slice = last.Slice with { End = range.Slice.End } };
            }
        }

        return merged;
    }

    /// <summary>Intersects two slices. A read needs a slice, so if they are disjoint it keeps the first, whose items the filter then rejects.</summary>
    private static RowSlice Narrowed(RowSlice slice, RowSlice other)
    {
        var both = new RowSlice(ByBytes.Compare(slice.Start, other.Start) > 0 ? slice.Start : other.Start, ByBytes.Compare(slice.End, other.End) < 0 ? slice.End : other.End);
        return ByBytes.Compare(both.Start, both.End) < 0 ? both : slice;
    }

    private bool FixesHash(ImmutableArray<Comparison> terms) => _hash.All(part => terms.Any(term => EqualityOn(part, term) is not null));

    private bool IsHash(string attribute) => _hash.Any(part => part.Name == attribute);

    /// <summary>
    /// Returns the disjunctive normal form of the condition, taking everything but comparisons of key attributes with constants as true.
    /// The list is cut off when it is too long to be read, but keeps an alternative that needs a Scan.
    /// </summary>
    private List<ImmutableArray<Comparison>> Alternatives(Condition? condition)
    {
        switch (condition)
        {
            case And and:
                var (firsts, seconds) = (Alternatives(and.Left), Alternatives(and.Right));
                return [.. firsts.SelectMany(_ => seconds, static (first, second) => first.AddRange(second)).Take(DynamoLimits.KeyRangesMax + 1)];
            case Or or:
                var (left, right) = (Alternatives(or.Left), Alternatives(or.Right));
                return left is [[]] || right is [[]] ? [[]] : [.. left.Concat(right).OrderBy(FixesHash).Take(DynamoLimits.KeyRangesMax + 1)];
            case Comparison comparison when key.All.Any(part => IsOn(part, comparison)) && comparison.Others.All(static other => other is Constant):
                return comparison.Comparator switch
                {
                    Comparator.In => [.. comparison.Others.Select(other => ImmutableArray.Create(WhereParser.Compare(Comparator.Equal, comparison.Subject, other)))],
                    Comparator.Equal or (>= Comparator.Less and <= Comparator.Between) or Comparator.BeginsWith => [[comparison]],
                    _ => [[]],
                };
            default:
                return [[]];
        }
    }

    /// <summary>Binds the equalities on the leading key attributes, and all comparisons of the attribute after them.</summary>
    private KeyRange RangeOf(ImmutableArray<Comparison> terms)
    {
        var equalities = key.All.Select(part => terms.FirstOrDefault(term => EqualityOn(part, term) is not null)).TakeWhile(static term => term is not null).OfType<Condition>().ToList();
        var prefix = equalities.Aggregate(static (left, right) => new And(left, right));
        var (partition, slice) = KeyConditions.Bind(prefix, key, rows);
        var bounds = terms.Where(term => equalities.Count < key.All.Length && IsOn(key.All[equalities.Count], term));
        return new KeyRange(
            new Item(key.All.Zip(equalities).ToDictionary(static pair => pair.First.Name, static pair => EqualityOn(pair.First, pair.Second)!)),
            partition,
            bounds.Select(bound => KeyConditions.Bind(new And(prefix, bound), key, rows).Slice).Aggregate(slice, Narrowed));
    }

    /// <summary>Checks that reading the ranges one after another can give the order. Returns the attributes that vary and are to descend.</summary>
    private List<string> Descending(ImmutableArray<OrderTerm> order, List<KeyRange> ranges)
    {
        if (order.FirstOrDefault(term => !key.Has(term.Attribute)).Attribute is { } other)
        {
            throw DynamoException.Validation($"Attribute {Quoted.Of(other)} in ORDER BY clause must be part of the primary key");
        }

        var varying = key.All.Select(static part => part.Name).Where(name => ranges.Exists(range => range.Fixed[name]?.Equals(ranges[0].Fixed[name]) != true)).ToList();
        var terms = order.Where(term => varying.Contains(term.Attribute)).DistinctBy(static term => term.Attribute).ToList();
        if (varying.Zip(terms).FirstOrDefault(static pair => pair.First != pair.Second.Attribute).First is { } skipped && IsHash(skipped))
        {
            throw DynamoException.Validation("Must have hash key in ORDER BY clause when more than one hash key condition specified in WHERE clause. It must come first");
        }

        return terms.Select(static term => term.Attribute).SequenceEqual(varying.Take(terms.Count))
            && terms.Where(term => !IsHash(term.Attribute)).DistinctBy(static term => term.IsDescending).Count() <= 1
            ? [.. terms.Where(static term => term.IsDescending).Select(static term => term.Attribute)]
            : throw DynamoException.Validation("ORDER BY must name the range key's attributes from the first on, in their order and in one direction");
    }
}
