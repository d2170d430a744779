using System.Buffers.Binary;
using System.Numerics;

namespace Coterie.Storage.Rocks;

/// <summary>
/// The record format that RocksDB's write-ahead log and manifest share: blocks of 32 KiB; in them records of checksum (4 bytes), length (2),
/// type (1) and payload; a record that does not fit is cut into first, middle and last fragments.
/// </summary>
/// <remarks>
/// RocksDB wiki, "Write Ahead Log File Format"; the types are those of <c>db/log_format.h</c>; the checksum is CRC-32C of type and payload, masked as in
/// <c>util/crc32c.h</c>.
/// </remarks>
internal static class LogFormat
{
    internal const int BlockBytes = 32 * 1024;
    internal const int HeaderBytes = 7;

    private const byte Full = 1;
    private const byte First = 2;
    private const byte Middle = 3;
    private const byte Last = 4;

    /// <summary>The length of the intact record at the front, including its header; 0 if it is damaged or the log ends here.</summary>
    /// <param name="rest">The bytes from the record to the end of its block, or of the file.</param>
    internal static int RecordLength(ReadOnlySpan<byte> rest)
    {
        if (rest.Length < HeaderBytes)
        {
            return 0;
        }

        var end = HeaderBytes + PayloadLength(rest);
        return rest[6] != 0 && end <= rest.Length && BinaryPrimitives.ReadUInt32LittleEndian(rest) == Checksum(rest[6..end]) ? end : 0;
    }

    /// <summary>The payload length in the header of the record at the front, unverified; 0 if the header is incomplete.</summary>
    internal static int PayloadLength(ReadOnlySpan<byte> rest) => rest.Length < HeaderBytes ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(rest[4..]);

    /// <summary>Whether the header at the front, unverified, is that of a whole record or of a fragment.</summary>
    internal static bool HasFragmentType(ReadOnlySpan<byte> rest) => rest.Length >= HeaderBytes && rest[6] is >= Full and <= Last;

    /// <summary>Whether the file ends inside the fragment at the front, whose header is plausible as far as it goes.</summary>
    /// <param name="position">The fragment's offset in its block.</param>
    internal static bool IsShort(ReadOnlySpan<byte> rest, int position) => rest.Length < HeaderBytes
        || (HasFragmentType(rest) && HeaderBytes + PayloadLength(rest) is var end && end > rest.Length && position + end <= BlockBytes);

    internal static bool BeginsRecord(ReadOnlySpan<byte> fragment) => fragment[6] is Full or First;

    internal static bool EndsRecord(ReadOnlySpan<byte> fragment) => fragment[6] is not (First or Middle);

    /// <summary>The sequence number of the batch that begins with this fragment; null if the fragment is too short to hold it.</summary>
    internal static ulong? SequenceOf(ReadOnlySpan<byte> fragment) =>
        BinaryPrimitives.TryReadUInt64LittleEndian(fragment[HeaderBytes..], out var sequence) ? sequence : null;

    private static uint Checksum(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        while (bytes.Length >= sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[sizeof(ulong)..];
        }

        foreach (var one in bytes)
        {
            crc = BitOperations.Crc32C(crc, one);
        }

        crc = ~crc;
        return ((crc >> 15) | (crc << 17)) + 0xA282_EAD8u;
    }
}
