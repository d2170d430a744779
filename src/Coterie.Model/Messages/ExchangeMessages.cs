using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Deletes;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>Begins or ends an anti-entropy exchange at a replica. On begin, the replica starts rejecting mutations older than the exchange allows, and replies
/// with its cuts: for each replica pair, the time up to which both have the same deletions. See docs/decisions/0003-safe-deletes.md.</summary>
/// <param name="Table">The table's storage id.</param>
/// <param name="Nodes">The replicas of the group, sorted by id.</param>
/// <param name="Peer">The other replica of the exchange.</param>
/// <param name="Begun">The start time, by the clock of the node that drives the exchange.</param>
/// <param name="Cuts">The peer's cuts, for the receiver to merge; null if they are not known yet.</param>
/// <param name="Horizon">The peer's tombstone GC horizon.</param>
public sealed record ExchangeRequest(
    StorageId Table, ImmutableArray<NodeId> Nodes, NodeId Peer, CreationTime Begun, PairCuts? Cuts, CreationTime Horizon) : IWritable
{
    /// <summary>A flag in the node count: an explicit group id follows the node ids. Since format level 7.</summary>
    private const uint IsNamed = 1 << 16;

    /// <summary>A flag in the node count, for <see cref="IsEarly"/>. Since format level 10.</summary>
    private const uint EarlyFlag = 1 << 17;

    /// <summary>The position of <see cref="PeerDoubts"/> in the node count.</summary>
    private const int DoubtsShift = 18;

    /// <summary>A flag in the node count: <see cref="PeerMark"/> follows the group's id. Since format level 13.</summary>
    private const uint MarkFlag = 1 << 22;

    /// <summary>At the end of an exchange, the peer's <see cref="ExchangeReply.Mark"/>.</summary>
    public long? PeerMark { get; init; }

    /// <summary>What the peer's copy lacked when the exchange began. Always none below format level 13.</summary>
    public CopyDoubts PeerDoubts { get; init; }

    /// <summary>Whether the exchange has the floor and the cut of <see cref="DeletionRules.Early"/>.</summary>
    public bool IsEarly { get; init; }

    /// <summary>The replica group's id. The node ids alone do not identify a group: ranges that the same nodes acquired at different times belong to different
    /// groups (<see cref="Tenure"/>).</summary>
    public UInt128 Group { get; init; } = Tenure.NameOf(Nodes);

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt32(Table.Value);
        destination.WriteInt64(Begun.Milliseconds);
        destination.WriteNode(Peer);
        var isNamed = Group != Tenure.NameOf(Nodes);
        destination.WriteVariable(
            (uint)Nodes.Length | (isNamed ? IsNamed : 0) | (IsEarly ? EarlyFlag : 0) | ((uint)PeerDoubts << DoubtsShift)
            | (PeerMark is null ? 0 : MarkFlag));
        foreach (var node in Nodes)
        {
            destination.WriteNode(node);
        }

        if (isNamed)
        {
            destination.WriteUInt128(Group);
        }

        if (PeerMark is { } mark)
        {
            destination.WriteInt64(mark);
        }

        if (Cuts is not null)
        {
            DeletesCodec.Write(Cuts, Horizon, destination);
        }
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static ExchangeRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var table = new StorageId(reader.ReadUInt32());
        var begun = new CreationTime(reader.ReadInt64());
        var peer = reader.ReadNode();
        var count = reader.ReadVariable();
        var isNamed = (count & IsNamed) != 0;
        var isEarly = (count & EarlyFlag) != 0;
        var doubts = (CopyDoubts)(count >> DoubtsShift) & CopyDoubts.All;
        var hasMark = (count & MarkFlag) != 0;
        count &= ~(IsNamed | EarlyFlag | MarkFlag | ((uint)CopyDoubts.All << DoubtsShift));
        if (count is 0 or > Limits.NodesMax)
        {
            throw new MalformedDataException($"{count} nodes of a group");
        }

        var nodes = ImmutableArray.CreateBuilder<NodeId>((int)count);
        for (var i = 0; i < count; i++)
        {
            nodes.Add(reader.ReadNode());
        }

        var request = new ExchangeRequest(table, nodes.ToImmutable(), peer, begun, null, default) { IsEarly = isEarly, PeerDoubts = doubts };
        request = isNamed ? request with { Group = reader.ReadUInt128() } : request;
        request = hasMark ? request with { PeerMark = reader.ReadInt64() } : request;
        if (reader.Remaining == 0)
        {
            return request;
        }

        var (cuts, horizon) = DeletesCodec.Read(ref reader, (int)count);
        reader.ExpectEnd("the request about an exchange");
        return request with { Cuts = cuts, Horizon = horizon };
    }
}

/// <summary>A replica's reply to the request that begins an exchange.</summary>
/// <param name="IsSwept">False if the replica has not yet swept up to the horizon; comparison must wait until it has.</param>
/// <param name="IsIncomplete">Whether the replica has lost writes and has not yet been repaired from all other replicas.</param>
/// <param name="IsTooSoon">Whether this exchange must not count as complete: it repairs what it can, but does not advance tombstone GC.</param>
/// <param name="Cuts">For each pair of replicas, the time up to which this replica knows that both have the same deletions.</param>
/// <param name="Horizon">The replica's tombstone GC horizon.</param>
public sealed record ExchangeReply(bool IsSwept, bool IsIncomplete, bool IsTooSoon, PairCuts Cuts, CreationTime Horizon) : IWritable
{
    private const byte SweptFlag = 1;
    private const byte IncompleteFlag = 2;
    private const byte TooSoonFlag = 4;
    private const int DoubtsShift = 3;
    private const byte MarkFlag = 128;

    /// <summary>
    /// The table's <see cref="TableMarks.Of">mark</see>, if the replica's rows have every write that it had acknowledged when the exchange
    /// began. Otherwise null, as always below format level 13.
    /// </summary>
    public long? Mark { get; init; }

    /// <summary>What the replica's copy lacks. Always none below format level 13.</summary>
    public CopyDoubts Doubts { get; init; }

    public void Write(IBufferWriter<byte> destination)
    {
        var flags = (IsSwept ? SweptFlag : 0) | (IsIncomplete ? IncompleteFlag : 0) | (IsTooSoon ? TooSoonFlag : 0);
        destination.WriteByte((byte)(flags | ((int)Doubts << DoubtsShift) | (Mark is null ? 0 : MarkFlag)));
        DeletesCodec.Write(Cuts, Horizon, destination);
        if (Mark is { } mark)
        {
            destination.WriteInt64(mark);
        }
    }

    /// <exception cref="MalformedDataException">The reply is invalid, or is for a group of a different size.</exception>
    public static ExchangeReply Read(ReadOnlySpan<byte> body, int members)
    {
        var reader = new ByteReader(body);
        var flags = reader.ReadByte();
        var (cuts, horizon) = DeletesCodec.Read(ref reader, members);
        long? mark = (flags & MarkFlag) != 0 ? reader.ReadInt64() : null;
        reader.ExpectEnd("the reply to the beginning of an exchange");
        return new ExchangeReply((flags & SweptFlag) != 0, (flags & IncompleteFlag) != 0, (flags & TooSoonFlag) != 0, cuts, horizon)
        {
            Doubts = (CopyDoubts)(flags >> DoubtsShift) & CopyDoubts.All,
            Mark = mark,
        };
    }
}
