using System.Buffers;
using System.Buffers.Binary;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>Functions of one collection: map_keys, map_values, and the count, minimum, maximum, sum and average of its elements.</summary>
internal static class CollectionFunctions
{
    public static BoundTerm? TryBind(FunctionArguments arguments)
    {
        AggregateFunction? fold = arguments.Name switch
        {
            "collection_min" => AggregateFunction.Minimum,
            "collection_max" => AggregateFunction.Maximum,
            "collection_sum" => AggregateFunction.Sum,
            "collection_avg" => AggregateFunction.Average,
            _ => null,
        };
        if (fold is null && arguments.Name is not ("map_keys" or "map_values" or "collection_count"))
        {
            return null;
        }

        arguments.Require(1);
        var collection = arguments.Infer(0);
        return (arguments.Name, collection.Type) switch
        {
            ("map_keys", MapType map) => arguments.Compute(new SetType(map.Key, frozen: true), [collection], static values => Part(values[0], 0)),
            ("map_values", MapType map) => arguments.Compute(new ListType(map.Value, frozen: true), [collection], static values => Part(values[0], 1)),
            ("collection_count", CollectionType type) => arguments.Compute(
                NativeType.Int, [collection], values => Numbers.FromInteger(NativeType.Int, new CollectionReader(values[0], CollectionBytes.Width(type)).Count)),
            (_, ListType list) when fold is { } function => Fold(arguments, collection, list.Element, function),
            (_, SetType set) when fold is { } function => Fold(arguments, collection, set.Element, function),
            _ => throw arguments.Wrong(collection),
        };
    }

    private static ComputedTerm Fold(FunctionArguments arguments, BoundTerm collection, CqlType element, AggregateFunction function)
    {
        var column = new Projected(ProjectedKind.Function, 0) { Aggregate = function, Type = element };

        // Rejects an unsupported element type at bind time rather than at the first row.
        _ = Accumulator.Of(column);
        return arguments.Compute(element, [collection], values =>
        {
            var accumulator = Accumulator.Of(column);
            var reader = new CollectionReader(values[0], 1);
            while (reader.MoveNext())
            {
                accumulator.Add(reader.Current);
            }

            var result = new ArrayBufferWriter<byte>();
            accumulator.Write(result);
            return BinaryPrimitives.ReadInt32BigEndian(result.WrittenSpan) < 0 ? null : result.WrittenSpan[sizeof(int)..].ToArray();
        });
    }

    /// <param name="part">0 for the keys, 1 for the values.</param>
    private static byte[] Part(ReadOnlySpan<byte> map, int part)
    {
        var parts = new CollectionWriter(1);
        var reader = new CollectionReader(map, 2);
        for (var i = 0; reader.MoveNext(); i++)
        {
            if (i % 2 == part)
            {
                parts.Add(reader.Current);
            }
        }

        var result = new ArrayBufferWriter<byte>();
        parts.CopyTo(result);
        return result.WrittenSpan.ToArray();
    }
}
