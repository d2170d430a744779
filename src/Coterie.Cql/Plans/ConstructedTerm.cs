using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Pooling;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A value that is built from other terms at each execution.</summary>
internal abstract class ConstructedTerm(CqlType type, ImmutableArray<BoundTerm> parts) : BoundTerm(type)
{
    public ImmutableArray<BoundTerm> Parts { get; } = parts;

    /// <summary>Evaluates one part and checks the total size, because a statement can repeat one large value many times.</summary>
    /// <param name="total">The bytes of the parts so far.</param>
    protected static ValueState Evaluate(BoundTerm part, scoped in TermContext context, scoped ref long total, out ReadOnlySpan<byte> bytes)
    {
        var state = part.Evaluate(context, out bytes);
        total += bytes.Length;
        HeapRoom.Require(Math.Min(total, Limits.ComputedBytesMax));
        return total <= Limits.ComputedBytesMax ? state : throw new CqlInvalidException($"A value is computed from over {Limits.ComputedBytesMax} bytes");
    }
}

/// <summary>A tuple, or a value of a user-defined type: a term for each field.</summary>
internal sealed class FieldsConstructor(FieldsType type, ImmutableArray<BoundTerm> fields) : ConstructedTerm(type, fields)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var total = 0L;
        var destination = new ArrayBufferWriter<byte>();
        foreach (var field in Parts)
        {
            var state = Evaluate(field, context, ref total, out var value);
            if (state == ValueState.Unset)
            {
                throw new CqlInvalidException($"Invalid unset value for a field of type {Type.CqlName}");
            }

            if (state == ValueState.Null)
            {
                FieldsType.WriteNull(destination);
            }
            else
            {
                FieldsType.WriteField(destination, value);
            }
        }

        bytes = destination.WrittenSpan;
        return ValueState.Set;
    }
}

/// <summary>A vector literal, with one term per dimension.</summary>
internal sealed class VectorConstructor(VectorType type, ImmutableArray<BoundTerm> items) : ConstructedTerm(type, items)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var total = 0L;
        var destination = new ArrayBufferWriter<byte>();
        foreach (var item in Parts)
        {
            type.WriteElement(destination, Evaluate(item, context, ref total, out var value) == ValueState.Set ? value : throw new CqlInvalidException("null is not supported inside vectors"));
        }

        bytes = destination.WrittenSpan;
        try
        {
            Type.Validate(bytes);
            bytes = Type.HasNormalForm ? Type.Normalize(bytes) : bytes;
        }
        catch (MalformedDataException malformed)
        {
            throw new CqlInvalidException(malformed.Message);
        }

        return ValueState.Set;
    }
}
