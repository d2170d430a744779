using System.Buffers;
using System.IO.Hashing;

namespace Coterie.Server.Cql.Messages;

/// <summary>A segment's two checksums (native protocol v5 §2). The initial values come from Cassandra's and drivers' code.</summary>
internal sealed class SegmentChecksum
{
    private const uint HeaderPolynomial = 0x1974F0B;
    private const uint HeaderBegin = 0x875060;

    /// <summary>Hashed before each payload, so that an all-zero payload and an empty one have different checksums.</summary>
    private static readonly byte[] PayloadBegin = [0xFA, 0x2D, 0x55, 0xCA];

    private readonly Crc32 _payload = new();

    /// <summary>The CRC24 of a header's fields. Computed bit by bit, since they are only three or five bytes.</summary>
    public static uint OfHeader(ReadOnlySpan<byte> fields)
    {
        var sum = HeaderBegin;
        foreach (var value in fields)
        {
            sum ^= (uint)value << 16;
            for (var i = 0; i < 8; i++)
            {
                sum <<= 1;
                sum ^= (sum & 0x1000000) != 0 ? HeaderPolynomial : 0;
            }
        }

        return sum;
    }

    /// <summary>The CRC32 of a payload.</summary>
    public uint OfPayload(in ReadOnlySequence<byte> payload)
    {
        Begin();
        foreach (var part in payload)
        {
            _payload.Append(part.Span);
        }

        return _payload.GetCurrentHashAsUInt32();
    }

    public uint OfPayload(ReadOnlySpan<byte> payload)
    {
        Begin();
        _payload.Append(payload);
        return _payload.GetCurrentHashAsUInt32();
    }

    private void Begin()
    {
        _payload.Reset();
        _payload.Append(PayloadBegin);
    }
}
