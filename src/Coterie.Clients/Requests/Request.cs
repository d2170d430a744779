using System.Buffers.Binary;
using System.Text;
using Coterie.Clients.Connections;
using Coterie.Clients.Mapping;
using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Protocol;

namespace Coterie.Clients.Requests;

/// <summary>A statement or batch together with what the client knows about its parts. It writes the request's frame.</summary>
internal readonly struct Request(CqlStatement statement, StatementCache cache)
{
    /// <summary>One for a statement, or one for each statement of a batch.</summary>
    public CachedStatement[] Parts { get; } = statement.Statements is { } all ? Array.ConvertAll(all, cache.Of) : cache.Of(statement).Alone;

    public bool IsBatch => statement.Statements is not null;

    public StatementShape Shape => Parts[0].Shape;

    public bool IsRead => !IsBatch && Shape.IsRead;

    public bool IsConditional => Array.Exists(Parts, static part => part.Shape.IsConditional);

    /// <summary>Valid once the parts are prepared.</summary>
    public bool IsIncrement => Shape.IsWrite && Array.Exists(Parts, static part => part.Shape.AddsNumber || part.Prepared?.Markers.Any(IsCounter) == true);

    /// <summary>Whether a part is sent as text, or is not prepared yet. The connection then needs the default keyspace.</summary>
    public bool SendsText => Array.Exists(Parts, static part => part.Prepared is null);

    /// <summary>Whether the request writes a single partition.</summary>
    /// <param name="token">The result of <see cref="Write"/>. Without it, a batch counts as several partitions.</param>
    public bool IsOfOnePartition(long? token) =>
        (!IsBatch || token is not null) && Shape.Tables is [var table] && Parts.All(part => part.Shape is { HasIn: false, Tables: [var own] } && own == table);

    /// <summary>A statement without values is sent as text: preparing it would cost a round trip, and would not tell its token.</summary>
    public bool IsToBePrepared(int part) => StatementAt(part).ValueCount > 0;

    /// <returns>The token of the partition that all parts address; null if they differ, or if a key is not bound.</returns>
    /// <exception cref="CoterieException">The values do not fit the statement.</exception>
    public long? Write(FrameWriter frame, in RequestParameters parameters)
    {
        long? token = null;
        if (IsBatch)
        {
            parameters.BeginBatch(frame, IsIncrement ? RequestParameters.CounterBatch : statement.BatchKind, Parts.Length);
            for (var i = 0; i < Parts.Length; i++)
            {
                var own = WriteInBatch(frame, Parts[i], StatementAt(i));
                token = i == 0 || own == token ? own : null;
            }

            parameters.EndBatch(frame);
        }
        else if (Parts[0].Prepared is { } prepared)
        {
            parameters.BeginExecute(frame, prepared.PreparedId!.Value.Span);
            token = WriteValues(frame, prepared, statement);
            parameters.EndExecute(frame);
        }
        else
        {
            parameters.WriteQuery(frame, Parts[0].Text);
        }

        return frame.Body.Length <= Limits.CqlFrameBytesMax
            ? token
            : throw new InvalidRequestException($"The request has {frame.Body.Length} bytes; the limit is {Limits.CqlFrameBytesMax}");
    }

    private static bool IsCounter(CqlColumn marker) => marker.Type.Id == WireTypeId.Counter;

    private static long? WriteInBatch(FrameWriter frame, CachedStatement part, CqlStatement values)
    {
        if (part.Prepared is { } prepared)
        {
            frame.WriteByte(1);
            frame.WriteShortBytes(prepared.PreparedId!.Value.Span);
            return WriteValues(frame, prepared, values);
        }

        frame.WriteByte(0);
        frame.WriteBytes(Encoding.UTF8.GetBytes(part.Text));
        frame.WriteShort(0);
        return null;
    }

    private static long? WriteValues(FrameWriter frame, CqlResult prepared, CqlStatement values)
    {
        if (values.ValueCount != prepared.Markers.Count)
        {
            throw new InvalidRequestException(
                $"The statement has {prepared.Markers.Count} bind markers and {values.ValueCount} values. Is a value inside quotes, or was an array spread as several values?");
        }

        frame.WriteShort(values.ValueCount);
        var start = frame.WrittenCount;
        for (var i = 0; i < values.ValueCount; i++)
        {
            ValueWriter.WriteColumn(frame, prepared.Markers[i], values.Value(i));
        }

        return prepared.KeyMarkers.Length == 0 ? null : TokenOf(frame.Written[start..], prepared.KeyMarkers);
    }

    private static long TokenOf(ReadOnlySpan<byte> values, int[] keyMarkers)
    {
        if (keyMarkers is [var only])
        {
            return Partitioner.TokenOf(ValueAt(values, only)).Value;
        }

        // A composite key: each component has a two-byte length before it, and a zero byte after it.
        using var scratch = new ScratchFrame();
        foreach (var marker in keyMarkers)
        {
            var value = ValueAt(values, marker);
            scratch.Frame.WriteShortBytes(value[..Math.Min(value.Length, ushort.MaxValue)]);
            scratch.Frame.WriteByte(0);
        }

        return Partitioner.TokenOf(scratch.Frame.Written).Value;
    }

    private static ReadOnlySpan<byte> ValueAt(ReadOnlySpan<byte> values, int index)
    {
        while (true)
        {
            var length = Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(values));
            if (index-- == 0)
            {
                return values.Slice(sizeof(int), length);
            }

            values = values[(sizeof(int) + length)..];
        }
    }

    private CqlStatement StatementAt(int part) => statement.Statements?[part] ?? statement;
}
