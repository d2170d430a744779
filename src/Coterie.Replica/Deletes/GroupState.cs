using System.Buffers;
using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Deletes;

/// <summary>A node's durable tombstone-purging state for one table and replica group. Immutable; part of the disk format.</summary>
/// <param name="Nodes">The group's replicas, ordered by id. <see cref="PairCuts"/> identifies replicas by their position in this array.</param>
/// <param name="Deletes">
/// The cuts and horizons. Invariants: the cuts have one member for each of <paramref name="Nodes"/>. The horizon is at least the lowest
/// cut, and at least the swept horizon. Only a reset lowers either horizon; a loss of writes or a change of replicas voids only the cuts.
/// </param>
/// <param name="Floor">
/// Mutations created before this time are refused. A table's floor is the highest floor of its groups.
/// Invariants: only a reset lowers it. The floor that an exchange sets is durable before that exchange can raise a cut.
/// </param>
/// <param name="Exchanged">The peers exchanged with since this node lost writes or a range move last advanced. Used only during recovery or a move.</param>
public sealed record GroupState(ImmutableArray<NodeId> Nodes, GroupDeletes Deletes, CreationTime Floor, ImmutableArray<NodeId> Exchanged) : IWritable
{
    private const byte Format = 1;

    /// <summary>The format after a reset of floors, which needs format level 10: adds the reset's epoch at the end.</summary>
    private const byte FormatWithReset = 2;

    /// <summary>The format during the recovery of an empty copy, which needs format level 13: adds what it lacks after that epoch.</summary>
    private const byte FormatWithLack = 3;

    /// <summary>Whether this copy began without rows, and no surviving copy has reached it. It cannot become complete meanwhile.</summary>
    public bool HasNoSurvivor { get; init; }

    /// <summary>
    /// The replicas whose writes this copy could not get, because they had lost them too. It includes this node if its store was lost.
    /// It is kept after the recovery, until the cluster has recorded the loss of a quorum or there was none.
    /// </summary>
    public ImmutableArray<NodeId> Lacking { get; init; } = [];

    /// <summary>Whether one of <see cref="Lacking"/> is damaged. No metadata entry marks that, so an acceptance may be older.</summary>
    public bool HasMetDamage { get; init; }

    /// <summary>The epoch of the last <see cref="FloorReset"/> that this state reflects; zero if none.</summary>
    /// <remarks>
    /// Invariant: it never decreases, so each reset is applied once. No state from before the latest known reset is published.
    /// </remarks>
    public Epoch ResetAt { get; init; }

    public static GroupState Fresh(ImmutableArray<NodeId> nodes) => new(nodes, GroupDeletes.Of(nodes.Length), default, []);

    /// <summary>Carries this state over to a new replica group, for ranges that this node has held throughout. Keeps the horizon, the swept horizon and the
    /// floor. Resets the <see cref="PairCuts"/>, because they describe exchanges between the old group's replicas.</summary>
    public GroupState In(ReplicaGroup group)
    {
        var incarnations = Deletes.Cuts.Incarnations();
        var known = group.Nodes.Select(node => IndexOf(node) is >= 0 and var place ? incarnations[place] : 0);
        var cuts = PairCuts.From([.. known], [.. new long[PairCuts.PairsOf(group.Nodes.Length)]]);
        return this with { Nodes = group.Nodes, Deletes = Deletes with { Cuts = cuts }, Exchanged = [] };
    }

    /// <summary>Applies a reset, unless it has been applied already. A second time would lower a floor that new cuts rely on.</summary>
    public GroupState After(FloorReset reset) => reset.Epoch > ResetAt
        ? this with { Deletes = Deletes.Reset(), Floor = reset.FloorAfter(Floor, Deletes.IsIncomplete), ResetAt = reset.Epoch }
        : this;

    /// <summary>Raises the floor, unless it is higher already.</summary>
    public GroupState WithFloorAtLeast(CreationTime floor) => floor.CompareTo(Floor) > 0 ? this with { Floor = floor } : this;

    public int IndexOf(NodeId node) => Nodes.IndexOf(node);

    /// <summary>The incarnation of one of the group's replicas.</summary>
    public long IncarnationOf(NodeId node) => Deletes.Cuts.Incarnations()[IndexOf(node)];

    /// <summary>The peers that this node must still exchange with before it may serve reads. Empty if it has no lost writes to recover.</summary>
    public ImmutableArray<NodeId> Missing(ReplicaGroup group, NodeId self) => Deletes.IsIncomplete ? group.Missing(self, Exchanged) : [];

    /// <summary>The state of the ranges on this node, which is one of their replicas.</summary>
    public RangeState RangeStateOf(ReplicaGroup group, NodeId self) =>
        !Deletes.IsIncomplete ? RangeState.Complete
        : HasNoSurvivor && Missing(group, self).IsEmpty ? RangeState.Lost
        : group.Joining.Contains(self) ? RangeState.Filling
        : RangeState.Recovering;

    /// <summary>What this node tells the peer of an exchange about its recovery.</summary>
    public CopyDoubts DoubtsOf(NodeId self) =>
        (HasNoSurvivor ? CopyDoubts.NoSurvivor : CopyDoubts.None) | (Lacking.Contains(self) ? CopyDoubts.Emptied : CopyDoubts.None);

    /// <summary>Whether this node is ready for a range move's next step. A node that receives the ranges is ready once it has all their data and has exchanged
    /// with the other replicas since the last step. Any other node is always ready.</summary>
    public bool IsReady(ReplicaGroup group, NodeId self) => !group.Receiving.Contains(self)
        || (!Deletes.IsIncomplete && Lacking.IsEmpty && group.Missing(self, Exchanged, hasLost: false).IsEmpty);

    /// <summary>Records that an exchange with a peer has ended or is waived. After the last required exchange, this node may serve reads again.</summary>
    /// <param name="doubts">What the peer's copy lacked when the exchange began.</param>
    public GroupState WithExchanged(ReplicaGroup group, NodeId self, NodeId other, CopyDoubts doubts = CopyDoubts.None)
    {
        if (!Deletes.IsIncomplete && !group.IsMoving)
        {
            return this;
        }

        var state = Deletes.IsIncomplete && other != self ? WithRowsOf(other, doubts) : this;
        return (Exchanged.Contains(other) ? state : state with { Exchanged = Exchanged.Add(other) }).CompletedIfFilled(group, self);
    }

    /// <summary>Makes the copy complete if it needs no further exchange, and a surviving copy has reached it.</summary>
    public GroupState CompletedIfFilled(ReplicaGroup group, NodeId self) =>
        Deletes.IsIncomplete && !HasNoSurvivor && Missing(group, self).IsEmpty ? Completed(group) : this;

    /// <summary>Makes the copy complete with the rows that it has.</summary>
    public GroupState Completed(ReplicaGroup group) => this with
    {
        Deletes = Deletes.Completed(),
        Exchanged = group.IsMoving ? Exchanged : [],
        HasNoSurvivor = false,
    };

    /// <summary>Records that this node has lost writes. A sole replica serves the rows that it has left, since no peer has more.</summary>
    public GroupState WithLoss(NodeId self, long incarnation)
    {
        var lost = this with { Deletes = Deletes.Lost(IndexOf(self), incarnation), Exchanged = [] };
        return Nodes.Length == 1 && !HasNoSurvivor ? lost with { Deletes = lost.Deletes.Completed() } : lost;
    }

    /// <summary>Records that this node has none of the rows. It needs format level 13.</summary>
    public GroupState Emptied(ReplicaGroup group, NodeId self, long incarnation)
    {
        var emptied = this with { HasNoSurvivor = !group.Present.IsEmpty, Lacking = group.Joining.Contains(self) ? [] : [self] };
        return emptied.WithLoss(self, incarnation);
    }

    public void Write(IBufferWriter<byte> destination)
    {
        var format = HasNoSurvivor || !Lacking.IsEmpty ? FormatWithLack : ResetAt == Epoch.Zero ? Format : FormatWithReset;
        destination.WriteByte(format);
        destination.WriteByte(Deletes.IsIncomplete ? (byte)1 : (byte)0);
        destination.WriteInt64(Floor.Milliseconds);
        destination.WriteInt64(Deletes.Swept.Milliseconds);
        WriteNodes(Nodes, destination);
        WriteNodes(Exchanged, destination);
        DeletesCodec.Write(Deletes.Cuts, Deletes.Horizon, destination);
        if (format >= FormatWithReset)
        {
            destination.WriteInt64(ResetAt.Value);
        }

        if (format >= FormatWithLack)
        {
            destination.WriteBoolean(HasNoSurvivor);
            WriteNodes(Lacking, destination);
            destination.WriteBoolean(HasMetDamage);
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid group state.</exception>
    public static GroupState Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var format = reader.ReadByte();
        var incomplete = reader.ReadByte();
        if (format is < Format or > FormatWithLack || incomplete > 1)
        {
            throw new MalformedDataException($"state of deletes of format {format}; this node reads up to {FormatWithLack}");
        }

        var floor = reader.ReadInt64();
        var swept = reader.ReadInt64();
        var nodes = ReadNodes(ref reader);
        var exchanged = ReadNodes(ref reader);
        var (cuts, horizon) = DeletesCodec.Read(ref reader, nodes.Length);
        var resetAt = format >= FormatWithReset ? new Epoch(reader.ReadInt64()) : Epoch.Zero;
        var hasNoSurvivor = format >= FormatWithLack && reader.ReadBoolean("has no survivor");
        var lacking = format >= FormatWithLack ? ReadNodes(ref reader) : [];
        var hasMetDamage = format >= FormatWithLack && reader.ReadBoolean("has met damage");
        reader.ExpectEnd("the state of deletes");
        var deletes = new GroupDeletes(cuts, horizon, new CreationTime(swept), incomplete == 1);
        return new GroupState(nodes, deletes, new CreationTime(floor), exchanged)
        {
            ResetAt = resetAt,
            HasNoSurvivor = hasNoSurvivor,
            Lacking = lacking,
            HasMetDamage = hasMetDamage,
        };
    }

    /// <summary>
    /// Notes what a peer had to give. Only the first exchange can find it lacking, since this copy has its earlier rows after that.
    /// </summary>
    private GroupState WithRowsOf(NodeId peer, CopyDoubts doubts)
    {
        var lack = Exchanged.Contains(peer) ? CopyDoubts.None : doubts & (CopyDoubts.Emptied | CopyDoubts.Damaged);
        return this with
        {
            HasNoSurvivor = HasNoSurvivor && doubts.HasFlag(CopyDoubts.NoSurvivor),
            Lacking = lack == CopyDoubts.None ? Lacking : [.. Lacking.Union([peer])],
            HasMetDamage = HasMetDamage || lack.HasFlag(CopyDoubts.Damaged),
        };
    }

    private static void WriteNodes(ImmutableArray<NodeId> nodes, IBufferWriter<byte> destination)
    {
        destination.WriteVariable((uint)nodes.Length);
        foreach (var node in nodes)
        {
            destination.WriteNode(node);
        }
    }

    private static ImmutableArray<NodeId> ReadNodes(ref ByteReader reader)
    {
        var count = reader.ReadVariable();
        if (count > Limits.NodesMax)
        {
            throw new MalformedDataException($"{count} nodes of a group");
        }

        var nodes = ImmutableArray.CreateBuilder<NodeId>((int)count);
        for (var i = 0; i < count; i++)
        {
            nodes.Add(reader.ReadNode());
        }

        return nodes.ToImmutable();
    }
}
