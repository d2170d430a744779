using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Transport;

/// <summary>
/// The first message on a connection between nodes. The connecting node sends one, and the other replies in the same form, with a reason if
/// it refuses. Layout: docs/formats.md, "Handshake between nodes". Later versions may add fields before the checksum.
/// </summary>
/// <param name="VersionMin">One plus the format level of the sender's cluster or, without one, the lowest it writes.</param>
/// <param name="VersionMax">The highest format level that the sender reads, plus one.</param>
/// <param name="ClusterId">None before bootstrap.</param>
/// <param name="WallClock">The sender's time in microseconds since the Unix epoch, for measuring clock skew.</param>
/// <param name="SentAt">The sender's monotonic clock, as in <see cref="PeerFrameHeader.SentAt"/>.</param>
/// <param name="HoldsFormatLevel">Whether the sender is configured to block automatic format level upgrades.</param>
/// <param name="ListensAt">The sender's peer address; null from versions before 0.3.0, which omit it.</param>
/// <param name="TimeWasConfirmed">Whether the sender's time continues from one that a majority has confirmed.</param>
public readonly record struct Handshake(
    ushort VersionMin,
    ushort VersionMax,
    ConnectionClass Class,
    HandshakeRefusal Refusal,
    ClusterId ClusterId,
    NodeId NodeId,
    Epoch Epoch,
    long WallClock,
    uint SentAt,
    bool HoldsFormatLevel = false,
    IPEndPoint? ListensAt = null,
    bool TimeWasConfirmed = false)
{
    /// <summary>The size of the shortest handshake, which has no flags.</summary>
    public const int EncodedBytes = 72;

    private const int ChecksumBytes = 4;
    private const byte HoldsFormatLevelFlag = 1;
    private const byte TimeWasConfirmedFlag = 2;
    private const byte FirstByteOfTls = 0x16;
    private const int FlagsAt = EncodedBytes - ChecksumBytes;
    private const int ListensAtAt = FlagsAt + 1;
    private const int TimelineBytes = Transport.Timeline.Bytes + 16;
    private const int PrefixBytes = 10;
    private const int EncodedBytesMax = 512;

    private static ReadOnlySpan<byte> Magic => "COTERIE\n"u8;

    /// <summary>The timeline of the sender's store. Null if the store is empty, before 0.13.0, and without <see cref="ListensAt"/>.</summary>
    public Timeline? Timeline { get; init; }

    /// <summary>The id of the sender's metadata log entry at <see cref="Epoch"/>; empty if it has none. Sent with the timeline.</summary>
    public Guid LastEntry { get; init; }

    /// <summary>The greatest format level that the sender reads.</summary>
    public FormatLevel Reads => new((ushort)Math.Max(VersionMax - 1, 0));

    /// <summary>The lowest format level that the sender uses.</summary>
    public FormatLevel Speaks => new((ushort)Math.Max(VersionMin - 1, 0));

    /// <summary>The encoded size. The flags byte is present only if a flag is set or a field follows it.</summary>
    private int Size => ListensAt is { } address ? EncodedBytes + 1 + AddressBytes(address) + (Timeline is null ? 0 : TimelineBytes)
        : Flags != 0 ? EncodedBytes + 1
        : EncodedBytes;

    private byte Flags => (byte)((HoldsFormatLevel ? HoldsFormatLevelFlag : 0) | (TimeWasConfirmed ? TimeWasConfirmedFlag : 0));

    public static ushort VersionOf(FormatLevel level) => checked((ushort)(level.Number + 1));

    /// <returns>The number of bytes written.</returns>
    public int Encode(Span<byte> destination)
    {
        Magic.CopyTo(destination);
        BinaryPrimitives.WriteUInt16BigEndian(destination[8..], (ushort)(Size - PrefixBytes));
        BinaryPrimitives.WriteUInt16BigEndian(destination[10..], VersionMin);
        BinaryPrimitives.WriteUInt16BigEndian(destination[12..], VersionMax);
        destination[14] = (byte)Class;
        destination[15] = (byte)Refusal;
        ClusterId.Value.TryWriteBytes(destination[16..], bigEndian: true, out _);
        NodeId.Value.TryWriteBytes(destination[32..], bigEndian: true, out _);
        BinaryPrimitives.WriteInt64BigEndian(destination[48..], Epoch.Value);
        BinaryPrimitives.WriteInt64BigEndian(destination[56..], WallClock);
        BinaryPrimitives.WriteUInt32BigEndian(destination[64..], SentAt);
        if (Size > EncodedBytes)
        {
            destination[FlagsAt] = Flags;
        }

        if (ListensAt is { } address)
        {
            Encode(address, destination[ListensAtAt..]);
            if (Timeline is { } timeline)
            {
                var rest = destination[(ListensAtAt + AddressBytes(address))..];
                timeline.ToBytes().CopyTo(rest);
                LastEntry.TryWriteBytes(rest[Transport.Timeline.Bytes..], bigEndian: true, out _);
            }
        }

        var checksumAt = Size - ChecksumBytes;
        BinaryPrimitives.WriteUInt32BigEndian(destination[checksumAt..], Crc32.HashToUInt32(destination[..checksumAt]));
        return Size;
    }

    public async ValueTask SendAsync(PipeWriter output, CancellationToken cancellationToken)
    {
        output.Advance(Encode(output.GetSpan(EncodedBytesMax)));
        await output.FlushAsync(cancellationToken);
    }

    /// <exception cref="MalformedDataException">The bytes received are not a handshake.</exception>
    /// <exception cref="IOException">The connection ended first.</exception>
    public static async ValueTask<Handshake> ReceiveAsync(PipeReader input, CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await input.ReadAsync(cancellationToken);
            if (TryTake(read.Buffer, out var handshake, out var size))
            {
                input.AdvanceTo(read.Buffer.GetPosition(size));
                return handshake;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (read.IsCompleted || read.IsCanceled)
            {
                throw new IOException("The connection ended before the handshake.");
            }
        }
    }

    /// <summary>The size of the handshake that starts with these bytes; 0 if there are too few to tell.</summary>
    public static int SizeOf(ReadOnlySpan<byte> bytes) => bytes.Length < PrefixBytes ? 0 : PrefixBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[8..]);

    private static bool TryTake(in ReadOnlySequence<byte> source, out Handshake handshake, out int size)
    {
        handshake = default;
        size = 0;
        Span<byte> bytes = stackalloc byte[EncodedBytesMax];
        bytes = bytes[..(int)Math.Min(source.Length, EncodedBytesMax)];
        source.Slice(0, bytes.Length).CopyTo(bytes);
        var magic = Math.Min(bytes.Length, Magic.Length);
        if (!bytes[..magic].SequenceEqual(Magic[..magic]))
        {
            throw new MalformedDataException(bytes[0] == FirstByteOfTls
                ? "The other side uses TLS, but Peer:Tls is Off here."
                : "What connected is not a node of a Coterie cluster.");
        }

        size = SizeOf(bytes);
        if (size == 0)
        {
            return false;
        }

        if (size is < EncodedBytes or > EncodedBytesMax)
        {
            throw new MalformedDataException("A handshake with a wrong length.");
        }

        if (bytes.Length < size)
        {
            return false;
        }

        handshake = Decode(bytes[..size]);
        return true;
    }

    /// <exception cref="MalformedDataException">The handshake is corrupt.</exception>
    public static Handshake Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < EncodedBytes || Crc32.HashToUInt32(bytes[..^4]) != BinaryPrimitives.ReadUInt32BigEndian(bytes[^4..]))
        {
            throw new MalformedDataException("A handshake with a wrong checksum.");
        }

        var epoch = BinaryPrimitives.ReadInt64BigEndian(bytes[48..]);
        var connection = (ConnectionClass)bytes[14];
        if (epoch < 0 || connection is not (ConnectionClass.Requests or ConnectionClass.Bulk))
        {
            throw new MalformedDataException("A handshake with a field out of range.");
        }

        var handshake = new Handshake(
            BinaryPrimitives.ReadUInt16BigEndian(bytes[10..]),
            BinaryPrimitives.ReadUInt16BigEndian(bytes[12..]),
            connection,
            (HandshakeRefusal)bytes[15],
            new ClusterId(new Guid(bytes[16..32], bigEndian: true)),
            new NodeId(new Guid(bytes[32..48], bigEndian: true)),
            new Epoch(epoch),
            BinaryPrimitives.ReadInt64BigEndian(bytes[56..]),
            BinaryPrimitives.ReadUInt32BigEndian(bytes[64..]),
            bytes.Length > EncodedBytes && (bytes[FlagsAt] & HoldsFormatLevelFlag) != 0,
            bytes.Length > EncodedBytes + 1 ? DecodeAddress(bytes[ListensAtAt..^ChecksumBytes]) : null,
            bytes.Length > EncodedBytes && (bytes[FlagsAt] & TimeWasConfirmedFlag) != 0);
        var rest = handshake.ListensAt is { } address ? bytes[(ListensAtAt + AddressBytes(address))..^ChecksumBytes] : [];
        if (rest.Length < TimelineBytes)
        {
            return handshake;
        }

        var reader = new ByteReader(rest);
        return handshake with { Timeline = Transport.Timeline.Read(ref reader), LastEntry = reader.ReadGuid() };
    }

    /// <summary>
    /// Decides from <paramref name="ours"/> and <paramref name="theirs"/> whether two nodes may communicate. Both sides call it. Cluster
    /// ids are compared only if both nodes have one.
    /// </summary>
    public static HandshakeRefusal Judge(in Handshake ours, in Handshake theirs, NodeId? expected, TimeSpan? skewMax)
    {
        if (theirs.NodeId == ours.NodeId)
        {
            return HandshakeRefusal.OwnNode;
        }

        if (Math.Min(ours.VersionMax, theirs.VersionMax) < Math.Max(ours.VersionMin, theirs.VersionMin))
        {
            return HandshakeRefusal.Version;
        }

        if (ours.ClusterId != ClusterId.None && theirs.ClusterId != ClusterId.None && ours.ClusterId != theirs.ClusterId)
        {
            return HandshakeRefusal.WrongCluster;
        }

        if (expected is { } node && node != theirs.NodeId)
        {
            return HandshakeRefusal.UnexpectedNode;
        }

        return skewMax is { } bound && Skew(ours, theirs).Duration() > bound ? HandshakeRefusal.ClockSkew : HandshakeRefusal.None;
    }

    /// <summary>The connecting node's decision: the refusal in the peer's reply if there is one, or else its own.</summary>
    internal static HandshakeRefusal JudgeReply(in Handshake ours, in Handshake theirs, NodeId? expected, TimeSpan? skewMax) =>
        theirs.Refusal != HandshakeRefusal.None ? theirs.Refusal : Judge(ours, theirs, expected, skewMax);

    /// <summary>How far the peer's wall clock is ahead of this node's, ignoring transit time.</summary>
    public static TimeSpan Skew(in Handshake ours, in Handshake theirs)
    {
        var difference = (Int128)theirs.WallClock - ours.WallClock;
        var microseconds = (long)Int128.Clamp(difference, -SkewShownMax, SkewShownMax);
        return TimeSpan.FromTicks(microseconds * TimeSpan.TicksPerMicrosecond);
    }

    private static int AddressBytes(IPEndPoint address) => 1 + (address.AddressFamily == AddressFamily.InterNetwork ? 4 : 16) + sizeof(ushort);

    /// <summary>Encodes an address in the same format as the metadata.</summary>
    private static void Encode(IPEndPoint address, Span<byte> destination)
    {
        address.Address.TryWriteBytes(destination[1..], out var length);
        destination[0] = (byte)length;
        BinaryPrimitives.WriteUInt16BigEndian(destination[(1 + length)..], (ushort)address.Port);
    }

    private static IPEndPoint DecodeAddress(ReadOnlySpan<byte> bytes)
    {
        var length = bytes[0];
        return length is 4 or 16 && bytes.Length >= 1 + length + sizeof(ushort)
            ? new IPEndPoint(new IPAddress(bytes.Slice(1, length)), BinaryPrimitives.ReadUInt16BigEndian(bytes[(1 + length)..]))
            : throw new MalformedDataException("A handshake with a field out of range.");
    }

    /// <summary>The largest clock skew reported: a century, in microseconds. The cap keeps a forged clock from overflowing a TimeSpan.</summary>
    private const long SkewShownMax = 100L * 366 * 24 * 3600 * 1_000_000;
}
