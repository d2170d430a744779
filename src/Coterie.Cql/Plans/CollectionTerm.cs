using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A collection literal with markers or functions, built at each execution. A map's items alternate key and value.</summary>
internal sealed class CollectionTerm(CqlType type, ImmutableArray<BoundTerm> items) : ConstructedTerm(type, items)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var total = 0L;
        var writer = new CollectionWriter(CollectionBytes.Width(Type));
        try
        {
            foreach (var item in Parts)
            {
                var state = Evaluate(item, context, ref total, out var value);
                if (state != ValueState.Set)
                {
                    throw new CqlInvalidException(state == ValueState.Null
                        ? "null is not supported inside collections"
                        : "unset values are not supported inside collections");
                }

                writer.Add(value);
            }

            var destination = new ArrayBufferWriter<byte>();
            writer.CopyTo(destination);
            Type.Validate(destination.WrittenSpan);
            bytes = Type.HasNormalForm ? Type.Normalize(destination.WrittenSpan) : destination.WrittenSpan;
            return ValueState.Set;
        }
        catch (MalformedDataException malformed)
        {
            throw new CqlInvalidException($"Invalid {Type.CqlName} literal: {malformed.Message}");
        }
    }
}
