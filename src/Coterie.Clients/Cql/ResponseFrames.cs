using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>Parses server responses (native protocol v4 §4.2).</summary>
internal static class ResponseFrames
{
    /// <exception cref="CqlErrorException">The response is an ERROR message.</exception>
    /// <exception cref="Coterie.Model.MalformedDataException">The response violates the protocol.</exception>
    public static CqlResult Read(FrameHeader header, ReadOnlyMemory<byte> body)
    {
        var reader = new BodyReader(body);
        var trace = (header.Flags & FrameFlags.Tracing) != 0 ? reader.ReadUuid() : (Guid?)null;
        var (warnings, report) = ReadPrelude(header.Flags, ref reader);
        return header.Opcode switch
        {
            Opcode.Result => CqlResult.Read(ref reader) with { Warnings = warnings, Vote = report, TraceId = trace },
            Opcode.Ready or Opcode.Supported or Opcode.AuthSuccess => new CqlResult { Warnings = warnings },
            Opcode.Error => throw new CqlErrorException(reader.ReadInt(), reader.ReadString()),
            Opcode.Authenticate => throw new CredentialsNeededException(),
            _ => throw new IOException($"The server answered with the opcode {header.Opcode}"),
        };
    }

    private static (List<string> Warnings, ReadOnlyMemory<byte>? Report) ReadPrelude(FrameFlags flags, ref BodyReader reader)
    {
        var warnings = new List<string>();
        ReadOnlyMemory<byte>? report = null;
        if ((flags & FrameFlags.Warning) != 0)
        {
            for (var i = reader.ReadCount(bytesEach: 2); i > 0; i--)
            {
                warnings.Add(reader.ReadString());
            }
        }

        if ((flags & FrameFlags.CustomPayload) != 0)
        {
            for (var i = reader.ReadCount(bytesEach: 6); i > 0; i--)
            {
                var key = reader.ReadString();
                var value = reader.ReadBytes();
                if (key == PayloadRequest.ReportKey)
                {
                    report = value;
                }
            }
        }

        return (warnings, report);
    }
}
