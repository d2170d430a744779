using Coterie.Model;

namespace Coterie.Protocol;

/// <summary>A column of a result, or a bind marker.</summary>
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

    /// <summary>For each partition key column, the index of its bind marker. Empty if one of them has no marker.</summary>
    public int[] KeyMarkers { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The id under which the server stores the request's trace. Null if the request was not traced.</summary>
    public Guid? TraceId { get; init; }

    /// <summary>The replica report as JSON (see docs/compatibility.md). Null if not requested or no replica took part.</summary>
    public ReadOnlyMemory<byte>? Report { get; init; }

    /// <summary>Reads the body of a RESULT message. The values are slices of it.</summary>
    public static CqlResult Read(ref BodyReader reader)
    {
        var kind = (ResultKind)reader.ReadInt();
        return kind switch
        {
            ResultKind.Void or ResultKind.SchemaChange => new CqlResult(),
            ResultKind.SetKeyspace => new CqlResult { Keyspace = reader.ReadString() },
            ResultKind.Prepared => ReadPrepared(ref reader),
            ResultKind.Rows => ReadRows(ref reader),
            _ => throw new MalformedDataException($"Unknown result kind {kind}"),
        };
    }

    private static CqlResult ReadPrepared(ref BodyReader reader)
    {
        var id = reader.ReadShortBytes();
        var head = ColumnsHead.Read(ref reader);
        var keys = new List<int>();
        for (var left = reader.ReadInt(); left > 0; left--)
        {
            keys.Add(reader.ReadShort());
        }

        return keys.TrueForAll(key => key < head.Count)
            ? new CqlResult { PreparedId = id, KeyMarkers = [.. keys], Markers = head.Count == 0 ? [] : head.ReadColumns(ref reader) }
            : throw new MalformedDataException("A partition key names a bind marker that does not exist");
    }

    private static CqlResult ReadRows(ref BodyReader reader)
    {
        var head = ColumnsHead.Read(ref reader);
        var columns = head.ReadColumns(ref reader);
        var rows = new ReadOnlyMemory<byte>?[head.ReadRowCount(ref reader)][];
        foreach (ref var row in rows.AsSpan())
        {
            row = new ReadOnlyMemory<byte>?[head.Count];
            for (var column = 0; column < row.Length; column++)
            {
                row[column] = reader.ReadBytes();
            }
        }

        return new CqlResult { Columns = columns, Rows = rows, PagingState = head.PagingState };
    }
}
