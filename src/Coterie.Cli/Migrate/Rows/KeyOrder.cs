using System.Buffers;
using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>Computes a row's position in table order. Both clusters are read in this order, and rows are matched by it.</summary>
/// <param name="types">The types of the clustering columns.</param>
internal sealed class KeyOrder(IReadOnlyList<CqlType> types, IReadOnlyList<bool> descending)
{
    private const byte Empty = 0x20;
    private const byte Present = 0x40;

    /// <exception cref="MalformedDataException">A clustering column has a type whose sort order is unknown.</exception>
    public static KeyOrder Of(TableShape shape, IReadOnlyList<CqlColumn> clustering) => new([.. clustering.Select(static column => TypeOf(column.Type))], shape.Descending);

    /// <param name="partitionKey">The values of the partition key columns.</param>
    /// <param name="clustering">The values of the clustering columns; empty for a static row.</param>
    public RowPosition Place(long token, ReadOnlySpan<ReadOnlyMemory<byte>> partitionKey, ReadOnlySpan<ReadOnlyMemory<byte>> clustering) =>
        new(token, partitionKey.Length == 1 ? partitionKey[0] : Composite(partitionKey), Ordered(clustering));

    private static byte[] Composite(ReadOnlySpan<ReadOnlyMemory<byte>> values)
    {
        var bytes = new ArrayBufferWriter<byte>();
        foreach (var value in values)
        {
            CompositeKey.WritePart(bytes, value.Span);
        }

        return bytes.WrittenSpan.ToArray();
    }

    private byte[] Ordered(ReadOnlySpan<ReadOnlyMemory<byte>> values)
    {
        if (values.IsEmpty)
        {
            return [];
        }

        var bytes = new ArrayBufferWriter<byte>();
        var ends = new int[values.Length];
        for (var i = 0; i < values.Length; i++)
        {
            bytes.Write([values[i].IsEmpty ? Empty : Present]);
            if (!values[i].IsEmpty)
            {
                types[i].EncodeOrdered(values[i].Span, bytes);
            }

            ends[i] = bytes.WrittenCount;
        }

        var ordered = bytes.WrittenSpan.ToArray();
        for (var i = 0; i < values.Length; i++)
        {
            for (var at = i == 0 ? 0 : ends[i - 1]; descending[i] && at < ends[i]; at++)
            {
                ordered[at] = (byte)~ordered[at];
            }
        }

        return ordered;
    }

    private static CqlType TypeOf(WireType type) => type.Id switch
    {
        WireTypeId.List => new ListType(TypeOf(type.First!), frozen: true),
        WireTypeId.Set => new SetType(TypeOf(type.First!), frozen: true),
        WireTypeId.Map => new MapType(TypeOf(type.First!), TypeOf(type.Second!), frozen: true),
        WireTypeId.Tuple or WireTypeId.UserDefined => new TupleType([.. type.Fields!.Select(static field => TypeOf(field.Type))]),
        _ => NativeType.All.FirstOrDefault(native => native.OptionId == (int)type.Id && type.Id != WireTypeId.Custom)
            ?? throw new MalformedDataException($"The order of a clustering column of the type {type.Custom ?? type.Id.ToString()} is not known"),
    };
}
