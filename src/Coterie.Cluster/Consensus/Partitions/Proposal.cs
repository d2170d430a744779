using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>
/// A Paxos proposal for one partition: a conditional write, and the proposal that it follows. A partition's proposals form a chain, of
/// which replicas store the end. Format: docs/formats.md.
/// </summary>
/// <param name="After">The sequence number of the previous proposal; 0 if there is none.</param>
/// <param name="Stamp">A strictly increasing sequence number. It is not a timestamp and may run ahead of all clocks.</param>
/// <param name="Id">The id of the originating request, which lets the proposer find out whether its write was committed.</param>
/// <param name="Mutation">A valid mutation of this partition. It has no entries if the proposal writes nothing.</param>
/// <param name="IsLocal">Whether Paxos runs among the replicas of one data centre only.</param>
public sealed record Proposal(long After, long Stamp, Guid Id, ReadOnlyMemory<byte> Mutation, bool IsLocal = false) : IWritable
{
    private const int HeadBytes = sizeof(long) + sizeof(long) + 16 + sizeof(byte);
    private const byte LocalFlag = 1;
    private const byte SharedFlag = 2;

    public static int BytesMax => HeadBytes + Limits.MutationBytesMax;

    /// <summary>Creates a no-op proposal. Once it is decided, no other proposal can follow the same predecessor.</summary>
    /// <param name="competitor">The proposal that the no-op displaces. Both follow the same predecessor, so at most one of them is decided.</param>
    public static Proposal Nothing(long stamp, Guid id, Proposal competitor) => competitor.WithoutEntries() with { Stamp = stamp, Id = id };

    /// <summary>Whether it belongs to the orders of both serial levels, because all replicas were in one data centre.</summary>
    public bool IsShared { get; init; }

    /// <summary>The serialized size.</summary>
    public int Bytes => HeadBytes + Mutation.Length;

    /// <summary>Reads the data-centre-local flag of a serialized proposal without decoding the rest.</summary>
    public static bool IsLocalOf(ReadOnlySpan<byte> proposal) => (proposal[HeadBytes - 1] & LocalFlag) != 0;

    /// <summary>Reads <see cref="IsShared"/> of a serialized proposal without decoding the rest.</summary>
    public static bool IsSharedOf(ReadOnlySpan<byte> proposal) => (proposal[HeadBytes - 1] & SharedFlag) != 0;

    /// <summary>Returns a copy that belongs only to the order of this serial level.</summary>
    public Proposal OnlyAt(bool isLocal) => this with { IsLocal = isLocal, IsShared = false };

    /// <summary>Returns a proposal that takes this one's place in another order. It writes nothing, and has an id of its own.</summary>
    /// <remarks>All replicas derive the same id.</remarks>
    public Proposal Placeholder() => WithoutEntries() with { Id = new Guid([.. Id.ToByteArray().Select(static one => (byte)~one)]) };

    /// <summary>Returns a copy that writes nothing.</summary>
    public Proposal WithoutEntries()
    {
        var mutation = new MutationReader(Mutation.Span);
        var head = new ArrayBufferWriter<byte>(DataKey.TokenStartBytes + mutation.PartitionKey.Length + 32);
        new MutationWriter(head, mutation.Table, mutation.Token, mutation.Created, mutation.PartitionKey).Finish();
        return this with { Mutation = head.WrittenMemory };
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(After);
        destination.WriteInt64(Stamp);
        destination.WriteGuid(Id);
        destination.WriteByte((byte)((IsLocal ? LocalFlag : 0) | (IsShared ? SharedFlag : 0)));
        destination.Write(Mutation.Span);
    }

    /// <param name="source">Must not change while the proposal is in use.</param>
    /// <exception cref="MalformedDataException">The bytes are not a proposal, or its mutation is invalid.</exception>
    public static Proposal Read(ReadOnlyMemory<byte> source)
    {
        var reader = new ByteReader(source.Span);
        var (after, stamp, id, flags) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadGuid(), reader.ReadByte());
        var proposal = new Proposal(after, stamp, id, source[HeadBytes..], (flags & LocalFlag) != 0) { IsShared = (flags & SharedFlag) != 0 };
        MutationReader.Validate(proposal.Mutation.Span, entriesMin: 0);
        return proposal.After >= 0 && proposal.Stamp > proposal.After ? proposal : throw new MalformedDataException($"a proposal of {proposal.Stamp} after {proposal.After}");
    }
}
