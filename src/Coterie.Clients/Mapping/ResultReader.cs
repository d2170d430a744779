using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using Coterie.Clients.Connections;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>Turns a response into a request's result. It must not keep the response's bytes.</summary>
internal delegate T ResponseParser<T>(Response response, ResultLayouts layouts);

/// <summary>
/// Remembers how a statement's last result was mapped. The client always asks for a result's column metadata, because protocol v4 does not
/// say when it has changed (CASSANDRA-10786). If those bytes are the same as last time, they are not parsed again.
/// </summary>
/// <param name="mayLack">Names the members that need no column.</param>
internal sealed class ResultLayouts(Predicate<Member>? mayLack = null)
{
    private Layout? _last;

    /// <summary>Moves the reader past the column metadata, and returns the mapping of these columns.</summary>
    public FieldsReader RowReader(ref BodyReader reader, ColumnsHead head, Type target)
    {
        if (_last is { } last && last.Target == target && last.Head.HasLayoutOf(head) && reader.Rest.StartsWith(last.Metadata))
        {
            reader.Skip(last.Metadata.Length);
            return last.Rows;
        }

        var before = reader.Rest;
        var rows = FieldsReader.OfRow(head.ReadColumns(ref reader), target, mayLack);
        _last = new Layout(target, head with { PagingState = null }, before[..^reader.Remaining].ToArray(), rows);
        return rows;
    }

    private sealed record Layout(Type Target, ColumnsHead Head, byte[] Metadata, FieldsReader Rows);
}

/// <summary>Reads the result of a statement whose rows are not wanted.</summary>
internal static class ResultReader
{
    private static readonly ExecuteResult Plain = new(applied: true, new Prelude(null, [], null));

    public static ExecuteResult Executed(Response response, ResultLayouts layouts)
    {
        var reader = response.OpenResult(out var prelude);
        var applied = ReadApplied(ref reader, out _) != false;
        return applied && prelude is { Warnings.Count: 0, Report: null } ? Plain : new ExecuteResult(applied, prelude);
    }

    /// <summary>Reads up to the first row. Returns that row's <c>[applied]</c>, or null if this is not the result of a conditional write.</summary>
    public static bool? ReadApplied(ref BodyReader reader, out IReadOnlyList<CqlColumn> columns)
    {
        columns = [];
        if (!TryReadHead(ref reader, out var head) || (columns = head.ReadColumns(ref reader)) is not [{ Name: "[applied]" }, ..] || head.ReadRowCount(ref reader) == 0)
        {
            return null;
        }

        return reader.Rest is [0, 0, 0, 1, not 0, ..];
    }

    /// <summary>Returns false if the result has no rows, as that of a write.</summary>
    public static bool TryReadHead(ref BodyReader reader, out ColumnsHead head)
    {
        var kind = (ResultKind)reader.ReadInt();
        head = kind == ResultKind.Rows ? ColumnsHead.Read(ref reader) : default;
        return Enum.IsDefined(kind) ? kind == ResultKind.Rows : throw new Model.MalformedDataException($"Unknown result kind {kind}");
    }
}

/// <summary>Reads a result's rows as <typeparamref name="T"/>.</summary>
internal static class ResultReader<[DynamicallyAccessedMembers(TypeShape.Members)] T>
{
    public static (T[] Rows, byte[]? PagingState) Rows(Response response, ResultLayouts layouts) => Read(response, layouts, out _);

    public static Page<T> Page(Response response, ResultLayouts layouts)
    {
        var (rows, state) = Read(response, layouts, out var prelude);
        return new Page<T>(rows, state is null ? null : Base64Url.EncodeToString(state), prelude);
    }

    /// <returns>The first row; or, if the page is empty, the state for the next page.</returns>
    public static (T? Row, byte[]? PagingState) First(Response response, ResultLayouts layouts)
    {
        var reader = response.OpenResult(out _);
        if (!ResultReader.TryReadHead(ref reader, out var head))
        {
            return default;
        }

        var mapper = layouts.RowReader(ref reader, head, typeof(T));
        var isEmpty = head.ReadRowCount(ref reader) == 0;
        var rest = reader.Rest;
        return isEmpty ? (default, head.PagingState?.ToArray()) : ((T?)mapper.Take(ref rest), null);
    }

    public static ConditionalResult<T> Conditional(Response response, ResultLayouts layouts)
    {
        var reader = response.OpenResult(out var prelude);
        var applied = ResultReader.ReadApplied(ref reader, out var columns) != false;
        var row = reader.Rest.ToArray();
        return new ConditionalResult<T>(applied, ReadCurrent, prelude);

        T? ReadCurrent()
        {
            ReadOnlySpan<byte> rest = row;
            return applied || columns.Count == 1 ? default : (T?)FieldsReader.OfRow(columns, typeof(T), mayLack: static _ => true).Take(ref rest);
        }
    }

    private static (T[] Rows, byte[]? PagingState) Read(Response response, ResultLayouts layouts, out Prelude prelude)
    {
        var reader = response.OpenResult(out prelude);
        if (!ResultReader.TryReadHead(ref reader, out var head))
        {
            return ([], null);
        }

        var mapper = layouts.RowReader(ref reader, head, typeof(T));
        var rows = new T[head.ReadRowCount(ref reader)];
        var rest = reader.Rest;
        for (var i = 0; i < rows.Length; i++)
        {
            rows[i] = (T)mapper.Take(ref rest)!;
        }

        return (rows, head.PagingState?.ToArray());
    }
}
