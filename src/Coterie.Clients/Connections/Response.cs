using Coterie.Clients.Cql;
using Coterie.Model;
using Coterie.Model.Pooling;
using Coterie.Protocol;

namespace Coterie.Clients.Connections;

/// <summary>What precedes the message in a response's body (native protocol v4 §2.2).</summary>
internal readonly record struct Prelude(Guid? TraceId, IReadOnlyList<string> Warnings, ReadOnlyMemory<byte>? Report);

/// <summary>A response frame whose body is in a pooled array. Dispose it once, after the last use of its bytes.</summary>
/// <remarks>Its methods throw <see cref="CqlErrorException"/> for an ERROR, and <see cref="MalformedDataException"/> for a protocol violation.</remarks>
internal readonly struct Response(FrameHeader header, byte[] body) : IDisposable
{
    public Opcode Opcode => header.Opcode;

    public bool HasWarnings => Has(FrameFlags.Warning);

    /// <summary>Returns a reader at the start of the RESULT message.</summary>
    public BodyReader OpenResult(out Prelude prelude)
    {
        var reader = Open(out prelude);
        return Opcode == Opcode.Result ? reader : throw new MalformedDataException($"The server answered with the opcode {Opcode}");
    }

    public BodyReader Open(out Prelude prelude)
    {
        var reader = new BodyReader(body.AsMemory(0, header.Length));
        var trace = Has(FrameFlags.Tracing) ? reader.ReadUuid() : (Guid?)null;
        var warnings = Has(FrameFlags.Warning) ? new string[reader.ReadCount(bytesEach: 2)] : [];
        foreach (ref var warning in warnings.AsSpan())
        {
            warning = reader.ReadString();
        }

        ReadOnlyMemory<byte>? report = null;
        for (var left = Has(FrameFlags.CustomPayload) ? reader.ReadCount(bytesEach: 6) : 0; left > 0; left--)
        {
            var (key, value) = (reader.ReadString(), reader.ReadBytes());
            report = key == PayloadRequest.ReportKey ? value : report;
        }

        prelude = new Prelude(trace, warnings, report);
        return Opcode == Opcode.Error ? throw new CqlErrorException(reader.ReadInt(), reader.ReadString()) : reader;
    }

    /// <summary>Parses a copy of the body, which stays valid after this response is disposed.</summary>
    public CqlResult ToResult()
    {
        var reader = new Response(header, body[..header.Length]).OpenResult(out var prelude);
        return CqlResult.Read(ref reader) with { TraceId = prelude.TraceId, Warnings = prelude.Warnings, Report = prelude.Report };
    }

    /// <summary>Returns this response if it is not compressed. Otherwise disposes it, and returns its plain form.</summary>
    public Response Decompressed()
    {
        if (!Has(FrameFlags.Compressed))
        {
            return this;
        }

        var length = Lz4Body.PlainLength(body.AsSpan(0, header.Length), Limits.CqlResponseBytesMax);
        var plain = PooledArray.Rent(length);
        Lz4Body.Decompress(body.AsSpan(0, header.Length), plain.AsSpan(0, length));
        Dispose();
        return new Response(header with { Length = length, Flags = header.Flags & ~FrameFlags.Compressed }, plain);
    }

    public void Dispose() => PooledArray.Return(body);

    private bool Has(FrameFlags flag) => (header.Flags & flag) != 0;
}
