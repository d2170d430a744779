using Coterie.Model;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>A column of a result.</summary>
public sealed record CqlColumn(string Name, WireType Type);

/// <summary>The answer to one request.</summary>
public sealed record CqlResult
{
    /// <summary>Null if the answer is not rows.</summary>
    public IReadOnlyList<CqlColumn>? Columns { get; init; }

    /// <summary>Each row's values in wire format. A CQL null is null.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>?[]> Rows { get; init; } = [];

    /// <summary>The state to send to get the next page. Null on the last page.</summary>
    public ReadOnlyMemory<byte>? PagingState { get; init; }

    /// <summary>The keyspace that a USE statement selected.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The id that EXECUTE needs.</summary>
    public ReadOnlyMemory<byte>? PreparedId { get; init; }

    /// <summary>The names and types of the prepared statement's bind markers, in order.</summary>
    public IReadOnlyList<CqlColumn> Markers { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The id under which the server stores the request's trace. Null if the request was not traced.</summary>
    public Guid? TraceId { get; init; }

    /// <summary>The replica report as JSON (see docs/compatibility.md). Null if not requested or no replica took part.</summary>
    public ReadOnlyMemory<byte>? Vote { get; init; }

    private enum Kind
    {
        Void = 1,
        Rows = 2,
        SetKeyspace = 3,
        Prepared = 4,
        SchemaChange = 5,
    }

    [Flags]
    private enum RowsFlag
    {
        GlobalTable = 1,
        HasMorePages = 2,
        NoMetadata = 4,
    }

    internal static CqlResult Read(ref BodyReader reader)
    {
        var kind = (Kind)reader.ReadInt();
        return kind switch
        {
            Kind.Void or Kind.SchemaChange => new CqlResult(),
            Kind.SetKeyspace => new CqlResult { Keyspace = reader.ReadString() },
            Kind.Prepared => ReadPrepared(ref reader),
            Kind.Rows => ReadRows(ref reader),
            _ => throw new MalformedDataException($"Unknown result kind {kind}"),
        };
    }

    private static CqlResult ReadPrepared(ref BodyReader reader)
    {
        var id = reader.ReadShortBytes();
        var flags = (RowsFlag)reader.ReadInt();
        var count = ReadColumnCount(ref reader);
        for (var keys = reader.ReadInt(); keys > 0; keys--)
        {
            reader.ReadShort();
        }

        return new CqlResult { PreparedId = id, Markers = count == 0 ? [] : ReadColumns(ref reader, count, (flags & RowsFlag.GlobalTable) != 0) };
    }

    private static CqlResult ReadRows(ref BodyReader reader)
    {
        var flags = (RowsFlag)reader.ReadInt();
        var count = ReadColumnCount(ref reader);
        var state = (flags & RowsFlag.HasMorePages) != 0 ? reader.ReadBytes() : null;
        var columns = (flags & RowsFlag.NoMetadata) != 0 ? [] : ReadColumns(ref reader, count, (flags & RowsFlag.GlobalTable) != 0);
        var rows = new List<ReadOnlyMemory<byte>?[]>();
        var rowCount = reader.ReadInt();
        for (var i = 0; i < rowCount; i++)
        {
            var row = new ReadOnlyMemory<byte>?[count];
            for (var column = 0; column < count; column++)
            {
                row[column] = reader.ReadBytes();
            }

            rows.Add(row);
        }

        return new CqlResult { Columns = columns, Rows = rows, PagingState = state };
    }

    private static int ReadColumnCount(ref BodyReader reader)
    {
        var count = reader.ReadInt();
        return count is >= 0 and <= Limits.ColumnsMax * 2 ? count : throw new MalformedDataException($"A result of {count} columns");
    }

    private static List<CqlColumn> ReadColumns(ref BodyReader reader, int count, bool global)
    {
        if (global)
        {
            reader.ReadString();
            reader.ReadString();
        }

        var columns = new List<CqlColumn>(count);
        for (var i = 0; i < count; i++)
        {
            if (!global)
            {
                reader.ReadString();
                reader.ReadString();
            }

            columns.Add(new CqlColumn(reader.ReadString(), WireType.Read(ref reader)));
        }

        return columns;
    }
}
