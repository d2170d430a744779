namespace Coterie.Model.Ids;

/// <summary>
/// A place on the ring: the Murmur3 hash of a partition key exactly as Cassandra's <c>Murmur3Partitioner</c> computes it.
/// <see cref="long.MinValue"/> is never the token of a key; it stands for the start of the ring.
/// </summary>
public readonly record struct Token(long Value) : IComparable<Token>
{
    public static Token Minimum => new(long.MinValue);

    /// <summary>The token at the fraction <paramref name="parts"/> / <paramref name="total"/> of the ring.</summary>
    public static Token Border(long parts, long total) => new((long)(long.MinValue + ((Int128)ulong.MaxValue * parts / total)));

    public int CompareTo(Token other) => Value.CompareTo(other.Value);

    /// <summary>Returns the index of the first range that ends at or after this token, or the number of ranges if there is none.</summary>
    /// <param name="ranges">The ranges, sorted by end token.</param>
    public int FindRange<T>(ReadOnlySpan<T> ranges, Func<T, Token> endOf)
    {
        var (low, high) = (0, ranges.Length);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = endOf(ranges[middle]).Value < Value ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
