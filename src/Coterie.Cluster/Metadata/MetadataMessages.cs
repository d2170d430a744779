using System.Buffers;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>The bodies of the <c>Metadata*</c> verbs. Described in <c>docs/formats.md</c>.</summary>
internal static class MetadataMessages
{
    private const byte Version = 1;

    /// <summary>The version byte of a pull reply that holds a snapshot instead of entries. Since format level 1.</summary>
    private const byte SnapshotVersion = 2;

    public enum AnswerKind : byte
    {
        /// <summary>An ordinary acceptor reply.</summary>
        Acceptor = 0,

        /// <summary>The epoch is already decided. The reply holds its entry and the replier's current epoch.</summary>
        Decided = 1,
    }

    public static byte[] Prepare(Epoch epoch, Ballot ballot)
    {
        var writer = Begin(epoch);
        ballot.Write(writer);
        return writer.WrittenSpan.ToArray();
    }

    public static (Epoch Epoch, Ballot Ballot) ReadPrepare(ReadOnlySpan<byte> source)
    {
        var reader = Open(source, out var epoch);
        var ballot = Ballot.Read(ref reader);
        reader.ExpectEnd("prepare");
        return (epoch, ballot);
    }

    public static byte[] Accept(Epoch epoch, Ballot ballot, ReadOnlySpan<byte> value)
    {
        var writer = Begin(epoch);
        ballot.Write(writer);
        writer.WriteCounted(value);
        return writer.WrittenSpan.ToArray();
    }

    public static (Epoch Epoch, Ballot Ballot, byte[] Value) ReadAccept(ReadOnlySpan<byte> source)
    {
        var reader = Open(source, out var epoch);
        var ballot = Ballot.Read(ref reader);
        var value = reader.ReadCounted(Limits.ConsensusValueBytesMax, "proposed value").ToArray();
        reader.ExpectEnd("accept");
        return (epoch, ballot, value);
    }

    public static byte[] Answer(Epoch current, in PrepareReply reply)
    {
        var writer = Begin(current);
        writer.WriteByte((byte)AnswerKind.Acceptor);
        reply.Ballot.Write(writer);
        writer.WriteBoolean(reply.Granted);
        reply.Promised.Write(writer);
        reply.Accepted.Write(writer);
        writer.WriteCounted(reply.Value.Span);
        return writer.WrittenSpan.ToArray();
    }

    public static byte[] Answer(Epoch current, in AcceptReply reply)
    {
        var writer = Begin(current);
        writer.WriteByte((byte)AnswerKind.Acceptor);
        reply.Ballot.Write(writer);
        writer.WriteBoolean(reply.Granted);
        reply.Promised.Write(writer);
        return writer.WrittenSpan.ToArray();
    }

    public static byte[] Decided(Epoch current, ReadOnlySpan<byte> entry)
    {
        var writer = Begin(current);
        writer.WriteByte((byte)AnswerKind.Decided);
        writer.WriteCounted(entry);
        return writer.WrittenSpan.ToArray();
    }

    /// <summary>Decodes a prepare reply. Returns null and sets the decided entry if the epoch is already decided.</summary>
    public static PrepareReply? ReadPrepareAnswer(ReadOnlySpan<byte> source, out Epoch current, out byte[] decided)
    {
        var reader = Open(source, out current);
        if (ReadDecided(ref reader, out decided))
        {
            return null;
        }

        var ballot = Ballot.Read(ref reader);
        var granted = reader.ReadBoolean("granted");
        var promised = Ballot.Read(ref reader);
        var accepted = Ballot.Read(ref reader);
        var value = reader.ReadCounted(Limits.ConsensusValueBytesMax, "accepted value").ToArray();
        reader.ExpectEnd("answer to prepare");
        return new PrepareReply(ballot, granted, promised, accepted, value);
    }

    /// <summary>Decodes an accept reply. Returns null and sets the decided entry if the epoch is already decided.</summary>
    public static AcceptReply? ReadAcceptAnswer(ReadOnlySpan<byte> source, out Epoch current, out byte[] decided)
    {
        var reader = Open(source, out current);
        if (ReadDecided(ref reader, out decided))
        {
            return null;
        }

        var ballot = Ballot.Read(ref reader);
        var granted = reader.ReadBoolean("granted");
        var promised = Ballot.Read(ref reader);
        reader.ExpectEnd("answer to accept");
        return new AcceptReply(ballot, granted, promised);
    }

    public static byte[] Commit(Epoch epoch, ReadOnlySpan<byte> entry)
    {
        var writer = Begin(epoch);
        writer.WriteCounted(entry);
        return writer.WrittenSpan.ToArray();
    }

    public static (Epoch Epoch, byte[] Entry) ReadCommit(ReadOnlySpan<byte> source)
    {
        var reader = Open(source, out var epoch);
        var entry = reader.ReadCounted(Limits.ConsensusValueBytesMax, "entry").ToArray();
        reader.ExpectEnd("commit");
        return (epoch, entry);
    }

    /// <summary>Encodes a bare epoch: the first entry that a pull requests, or the replier's epoch after a commit.</summary>
    public static byte[] JustEpoch(Epoch epoch) => Begin(epoch).WrittenSpan.ToArray();

    public static Epoch ReadJustEpoch(ReadOnlySpan<byte> source)
    {
        Open(source, out var epoch).ExpectEnd("epoch");
        return epoch;
    }

    /// <summary>Encodes a pull request.</summary>
    /// <param name="previous">From format level 12, the id of the sender's entry before the wanted one; otherwise empty.</param>
    public static byte[] Pull(Epoch wanted, Guid previous)
    {
        var writer = Begin(wanted);
        if (previous != Guid.Empty)
        {
            writer.WriteGuid(previous);
        }

        return writer.WrittenSpan.ToArray();
    }

    public static (Epoch Wanted, Guid Previous) ReadPull(ReadOnlySpan<byte> source)
    {
        var reader = Open(source, out var wanted);
        var previous = reader.Remaining == 0 ? Guid.Empty : reader.ReadGuid();
        reader.ExpectEnd("pull");
        return (wanted, previous);
    }

    /// <summary>Encodes a pull reply: the replier's epoch and as many requested entries as fit (at least one, if any).</summary>
    public static byte[] Entries(Epoch current, List<byte[]> entries)
    {
        var writer = Begin(current);
        writer.WriteInt32(entries.Count);
        foreach (var entry in entries)
        {
            writer.WriteCounted(entry);
        }

        return writer.WrittenSpan.ToArray();
    }

    public static (Epoch Current, List<byte[]> Entries) ReadEntries(ReadOnlySpan<byte> source)
    {
        var reader = Open(source, out var current);
        var count = reader.ReadCount(Limits.MetadataEntriesPulledMax, 4, "entries");
        var entries = new List<byte[]>(count);
        for (var i = 0; i < count; i++)
        {
            entries.Add(reader.ReadCounted(Limits.ConsensusValueBytesMax, "entry").ToArray());
        }

        reader.ExpectEnd("entries");
        return (current, entries);
    }

    /// <summary>Encodes a snapshot as the reply to a pull for entries that have been truncated.</summary>
    public static byte[] Snapshot(ClusterMetadata metadata)
    {
        var writer = new ArrayBufferWriter<byte>();
        writer.WriteByte(SnapshotVersion);
        writer.Write(MetadataCodec.Encode(metadata));
        return writer.WrittenSpan.ToArray();
    }

    /// <summary>Decodes a pull reply that is a snapshot; returns null for any other reply.</summary>
    public static ClusterMetadata? ReadSnapshot(ReadOnlySpan<byte> source) =>
        source.Length > 0 && source[0] == SnapshotVersion ? MetadataCodec.DecodeMetadata(source[1..]) : null;

    private static bool ReadDecided(ref ByteReader reader, out byte[] decided)
    {
        decided = [];
        switch ((AnswerKind)reader.ReadByte())
        {
            case AnswerKind.Acceptor:
                return false;
            case AnswerKind.Decided:
                decided = reader.ReadCounted(Limits.ConsensusValueBytesMax, "entry").ToArray();
                reader.ExpectEnd("decided entry");
                return true;
            default:
                throw new MalformedDataException("kind of answer: not known");
        }
    }

    private static ArrayBufferWriter<byte> Begin(Epoch epoch)
    {
        var writer = new ArrayBufferWriter<byte>();
        writer.WriteByte(Version);
        writer.WriteInt64(epoch.Value);
        return writer;
    }

    private static ByteReader Open(ReadOnlySpan<byte> source, out Epoch epoch)
    {
        var reader = new ByteReader(source);
        var version = reader.ReadByte();
        if (version != Version)
        {
            throw new MalformedDataException($"metadata message: version {version} is not known");
        }

        epoch = new Epoch(reader.ReadInt64());
        return epoch.Value is >= 0 and < long.MaxValue / 2 ? reader : throw new MalformedDataException($"epoch: {epoch}");
    }
}
