using System.Buffers;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>Paxos prepare (phase 1a) for a partition's next proposal, combined with a read. Format: docs/formats.md.</summary>
/// <param name="Ballot"><c>Ballot.None</c> asks only for the replica's state, without a promise.</param>
/// <param name="Rows">The form of the rows to return, read after the last commit is applied; null for no rows.</param>
/// <param name="Read">The read command, which identifies the partition and the rows.</param>
public readonly record struct PartitionPrepare(Ballot Ballot, ReadRequestHead? Rows, ReadOnlyMemory<byte> Read) : IWritable
{
    private const byte WithoutRows = 0xFF;
    private const byte OfOneLevel = 0xFE;

    /// <summary>The serial level whose order is asked; null for both (<see cref="PartitionOrders"/>).</summary>
    public bool? IsLocal { get; init; }

    public void Write(IBufferWriter<byte> destination)
    {
        Ballot.Write(destination);
        if (IsLocal is { } isLocal)
        {
            destination.WriteByte(OfOneLevel);
            destination.WriteByte(isLocal ? (byte)1 : (byte)0);
        }

        destination.WriteByte(Rows is { } rows ? (byte)rows : WithoutRows);
        destination.Write(Read.Span);
    }

    /// <exception cref="MalformedDataException">The message is too short. The read command is not validated.</exception>
    public static PartitionPrepare Decode(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var ballot = Ballot.Read(ref reader);
        var head = reader.ReadByte();
        bool? isLocal = null;
        if (head == OfOneLevel)
        {
            (isLocal, head) = (reader.ReadByte() != 0, reader.ReadByte());
        }

        var read = reader.ReadBytes(reader.Remaining).ToArray();
        return new PartitionPrepare(ballot, head == WithoutRows ? null : (ReadRequestHead)head, read) { IsLocal = isLocal };
    }
}

/// <summary>Paxos accept request (phase 2a). Format: docs/formats.md.</summary>
/// <param name="Expected">The rows that a fast ballot expects; null if a majority has promised this ballot.</param>
public readonly record struct PartitionAccept(Ballot Ballot, ExpectedRows? Expected, Proposal Proposal) : IWritable
{
    /// <summary>Whether the proposal is sent for the first time, and so cannot have been chosen.</summary>
    /// <remarks>
    /// A proposer numbers a new proposal after it has prepared the ballot. One that completes a pending proposal has a ballot above that
    /// number, at the latest in its second attempt (<see cref="PartitionOrders.HighestRound"/>).
    /// </remarks>
    public bool IsNew => FastBallots.IsFast(Ballot) || Proposal.Stamp > Ballot.Round;

    public void Write(IBufferWriter<byte> destination)
    {
        Ballot.Write(destination);
        destination.WriteBlock(Expected?.ToBytes() ?? []);
        Proposal.Write(destination);
    }

    /// <exception cref="MalformedDataException">The message is malformed.</exception>
    public static PartitionAccept Decode(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var ballot = Ballot.Read(ref reader);
        var expected = reader.ReadBlock(body.Length, "expected rows");
        return new PartitionAccept(ballot, expected.IsEmpty ? null : ExpectedRows.Read(expected), Proposal.Read(reader.ReadBytes(reader.Remaining).ToArray()));
    }
}

/// <summary>The rows from one replica that a proposal is based on. Other replicas accept it only if theirs match.</summary>
/// <param name="Hash">The digest of the rows (<see cref="ReadDigest"/>).</param>
/// <param name="Command">The read command that selects the rows.</param>
public readonly record struct ExpectedRows(UInt128 Hash, ReadOnlyMemory<byte> Command) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt128(Hash);
        destination.Write(Command.Span);
    }

    /// <exception cref="MalformedDataException">The data is too short. The read command is not validated.</exception>
    public static ExpectedRows Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        return new ExpectedRows(reader.ReadUInt128(), reader.ReadBytes(reader.Remaining).ToArray());
    }
}

/// <summary>Commits the proposal that a replica has accepted, without sending it again. Format: docs/formats.md.</summary>
/// <param name="Id">The proposal's id.</param>
/// <param name="Partition">The prefix of the partition's storage keys (<see cref="DataKey"/>).</param>
public readonly record struct AcceptedProposal(Guid Id, ReadOnlyMemory<byte> Partition) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteGuid(Id);
        destination.Write(Partition.Span);
    }

    /// <exception cref="MalformedDataException">Too short.</exception>
    public static AcceptedProposal Decode(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var proposal = new AcceptedProposal(reader.ReadGuid(), reader.ReadBytes(reader.Remaining).ToArray());
        return proposal.Partition.Length > DataKey.TokenStartBytes ? proposal : throw new MalformedDataException($"key of a partition of {proposal.Partition.Length} bytes");
    }
}

/// <summary>A replica's reply to a prepare or an accept: whether it granted the request, and its current Paxos state.</summary>
/// <param name="Rows">For a granted prepare, the rows in the format of an ordinary read reply; empty if they were not requested.</param>
public readonly record struct PartitionReply(bool IsGranted, PartitionOrders Orders, ReadOnlyMemory<byte> Rows) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(IsGranted ? (byte)1 : (byte)0);
        destination.WriteBlock(Orders.ToBytes());
        destination.Write(Rows.Span);
    }

    /// <exception cref="MalformedDataException">The reply is malformed.</exception>
    public static PartitionReply Read(byte[] body)
    {
        var reader = new ByteReader(body);
        var isGranted = reader.ReadByte() != 0;
        var orders = PartitionOrders.Read(reader.ReadBlock(int.MaxValue, "state of a partition's agreement"));
        return new PartitionReply(isGranted, orders, body.AsMemory(reader.Position));
    }
}
