using System.Diagnostics.CodeAnalysis;
using Coterie.Clients.Connections;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>A row as the protocol sends it. It can be stored and mapped later, whatever happens to its table or to the .NET type.</summary>
/// <param name="Columns">The metadata of its result (native protocol v4 §4.2.5.2).</param>
/// <param name="Values">One [bytes] for each column.</param>
internal readonly record struct RawRow(byte[] Columns, ReadOnlyMemory<byte> Values)
{
    /// <summary>Copies the rows out of a result. It is a <see cref="ResponseParser{T}"/>.</summary>
    public static (RawRow[] Rows, byte[]? PagingState) Split(Response response, ResultLayouts layouts)
    {
        var reader = response.OpenResult(out _);
        var start = reader.Rest;
        if (!ResultReader.TryReadHead(ref reader, out var head))
        {
            return ([], null);
        }

        layouts.RowReader(ref reader, head, typeof(object[]));
        var metadata = start[sizeof(int)..^reader.Remaining];
        if (head.ReadRowCount(ref reader) is not (> 0 and var count))
        {
            return ([], head.PagingState?.ToArray());
        }

        var (rows, columns, values) = (new RawRow[count], metadata.ToArray(), reader.Rest.ToArray());
        foreach (ref var row in rows.AsSpan())
        {
            var before = reader.Remaining;
            for (var column = 0; column < head.Count; column++)
            {
                reader.ReadBytes();
            }

            row = new RawRow(columns, values.AsMemory(^before..^reader.Remaining));
        }

        return (rows, head.PagingState?.ToArray());
    }

    /// <exception cref="ConversionException">The row does not fit the type.</exception>
    public T As<[DynamicallyAccessedMembers(TypeShape.Members)] T>(ResultLayouts layouts)
    {
        var reader = new BodyReader(Columns);
        var head = ColumnsHead.Read(ref reader);
        var values = Values.Span;
        return (T)layouts.RowReader(ref reader, head, typeof(T)).Take(ref values)!;
    }
}
