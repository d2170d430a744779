using System.Buffers.Binary;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// The header of an idempotent write that a coordinator may retry at successive Raft leaders. A leader detects a duplicate by finding the
/// id in its log. Format: docs/formats.md.
/// </summary>
/// <param name="Id">The write's id, the same on every attempt.</param>
/// <param name="Span">
/// The time from the first attempt that may have succeeded (or from now, if there is none) until the request's deadline.
/// </param>
/// <param name="IsRetry">Whether an earlier attempt may have succeeded.</param>
/// <param name="IsOfRestore">Whether the leader must refuse the write unless its table is still being restored. From level 10.</param>
public readonly record struct RetryableWrite(Guid Id, TimeSpan Span, bool IsRetry, bool IsOfRestore = false)
{
    public const int Bytes = 16 + sizeof(int) + 1;

    private const int RetryFlag = 1;
    private const int RestoreFlag = 2;

    /// <param name="destination">A span of <see cref="Bytes"/> bytes.</param>
    public void Write(Span<byte> destination)
    {
        Id.TryWriteBytes(destination, bigEndian: true, out _);
        BinaryPrimitives.WriteInt32BigEndian(destination[16..], (int)Span.TotalMilliseconds);
        destination[20] = (byte)((IsRetry ? RetryFlag : 0) | (IsOfRestore ? RestoreFlag : 0));
    }

    /// <exception cref="MalformedDataException">The header is truncated or invalid.</exception>
    public static RetryableWrite Read(ref ByteReader reader)
    {
        var id = new Guid(reader.ReadBytes(16), bigEndian: true);
        var milliseconds = reader.ReadUInt32();
        var flags = reader.ReadByte();
        return milliseconds <= int.MaxValue && flags <= (RetryFlag | RestoreFlag)
            ? new RetryableWrite(id, TimeSpan.FromMilliseconds(milliseconds), (flags & RetryFlag) != 0, (flags & RestoreFlag) != 0)
            : throw new MalformedDataException("the head of a write that is asked for more than once");
    }
}
