using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans.Functions;

/// <summary>A function of other terms, computed once per execution or once per row.</summary>
/// <param name="compute">Computes the result from the argument values. A null array stands for a CQL null.</param>
/// <param name="takesNull">If false, any null argument makes the result null.</param>
internal sealed class ComputedTerm(string function, CqlType type, ImmutableArray<BoundTerm> arguments, Func<byte[]?[], byte[]?> compute, bool takesNull = false) : ConstructedTerm(type, arguments)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var total = 0L;
        bytes = default;
        var values = new byte[]?[Parts.Length];
        for (var i = 0; i < values.Length; i++)
        {
            var state = Evaluate(Parts[i], context, ref total, out var value);
            if (state == ValueState.Unset)
            {
                throw new CqlInvalidException($"Invalid unset value for argument {i} of {function}");
            }

            // Some drivers send a number as zero bytes, which counts as null.
            values[i] = state == ValueState.Null || (value.IsEmpty && !IsText(Parts[i].Type)) ? null : value.ToArray();
            if (values[i] is null && !takesNull)
            {
                return ValueState.Null;
            }
        }

        try
        {
            var result = compute(values);
            bytes = result;
            return result is null ? ValueState.Null : ValueState.Set;
        }
        catch (Exception failure) when (failure is ArithmeticException or MalformedDataException or FormatException)
        {
            throw new CqlFunctionException(function, [.. Parts.Select(static part => part.Type.CqlName)], $"the function '{function}' cannot be computed: {failure.Message}");
        }
    }

    private static bool IsText(CqlType type) => type.IsOftenLarge;
}

/// <summary>A term that reads one value of the current row.</summary>
internal sealed class RowValue(Projected place, CqlType type) : BoundTerm(type)
{
    public Projected Place { get; } = place;

    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        // Copies the value, because other values are read into the same buffer before this one is used.
        var isThere = context.Row!.TryGet(Place, out var value);
        bytes = isThere ? value.ToArray() : default(ReadOnlySpan<byte>);
        return isThere ? ValueState.Set : ValueState.Null;
    }
}
