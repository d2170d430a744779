using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A term with a known type. Each execution evaluates it to wire bytes of that type.</summary>
internal abstract class BoundTerm(CqlType type)
{
    public CqlType Type { get; } = type;

    /// <summary>The value's bytes, valid as long as the bound values are; empty unless the state is <see cref="ValueState.Set"/>.</summary>
    /// <exception cref="CqlInvalidException">A bound value is invalid for the type.</exception>
    public abstract ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes);
}

/// <summary>A value known at bind time: a literal, or null.</summary>
internal sealed class ConstantTerm(CqlType type, byte[]? value) : BoundTerm(type)
{
    public byte[]? Value { get; } = value;

    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        bytes = Value;
        return Value is null ? ValueState.Null : ValueState.Set;
    }
}

/// <summary>A bind marker. Its value comes from the client, so it is validated at every execution.</summary>
internal sealed class BoundMarker(CqlType type, int index, string name) : BoundTerm(type)
{
    private readonly bool _mustBeNormalized = CollectionBytes.MustBeNormalized(type);

    /// <summary>The marker's index in the statement.</summary>
    public int Index { get; } = index;

    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var state = context.Values.State(Index);
        bytes = default;
        if (state != ValueState.Set)
        {
            return state;
        }

        bytes = context.Values.Bytes(Index).Span;
        try
        {
            Type.Validate(bytes);
            if (_mustBeNormalized)
            {
                bytes = Type.Normalize(bytes);
            }
        }
        catch (MalformedDataException malformed)
        {
            throw new CqlInvalidException($"Invalid value bound to {name}: {malformed.Message}");
        }

        return ValueState.Set;
    }
}
