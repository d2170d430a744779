using System.Buffers.Binary;

namespace Coterie.Cql.Plans;

/// <summary>One bound of a token range.</summary>
internal sealed record TokenBound(BoundTerm Value, bool Inclusive);

/// <summary>The token range of a query: the whole ring, or a range given by token() restrictions.</summary>
internal sealed class TokenFilter(TokenBound? lower, TokenBound? upper)
{
    public static TokenFilter All { get; } = new(null, null);

    public bool IsAll => lower is null && upper is null;

    /// <summary>Evaluates the range, with start exclusive and end inclusive. Returns false if no token can match.</summary>
    public bool TryEvaluate(scoped in TermContext context, out Token start, out Token end)
    {
        start = Token.Minimum;
        end = new Token(long.MaxValue);
        if (lower is not null)
        {
            var value = Value(lower, context);
            start = new Token(lower.Inclusive && value > long.MinValue ? value - 1 : value);
        }

        if (upper is not null)
        {
            var value = Value(upper, context);
            if (value == long.MinValue && !ReferenceEquals(upper.Value, lower?.Value))
            {
                // No key has the minimum token. As an upper bound it means the end of the ring; drivers use it for the last range.
                return start.Value < end.Value;
            }

            end = new Token(upper.Inclusive || value == long.MinValue ? value : value - 1);
        }

        return start.Value < end.Value;
    }

    private static long Value(TokenBound bound, scoped in TermContext context) =>
        bound.Value.Evaluate(context, out var bytes) == ValueState.Set && bytes.Length == sizeof(long)
            ? BinaryPrimitives.ReadInt64BigEndian(bytes)
            : throw new CqlInvalidException("Invalid null or unset value in condition for token()");
}
