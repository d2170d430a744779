using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Serializes membership changes and the ring state for <see cref="MetadataCodec"/>. See <c>docs/formats.md</c>.</summary>
internal static class MembershipCodec
{
    private const int NameBytesMax = 65_536;

    private enum Kind : byte
    {
        AddNode = 1,
        RemoveNode = 2,
        BeginRingChange = 3,
        StepRingChange = 4,
        LoseVotes = 5,
        ChangeRack = 6,
        MoveSeats = 7,
        TakeSeats = 8,
        KeepNode = 9,
        DivideGroup = 10,
        HoldRangesBack = 11,
        TakeOver = 12,
        RestartGroups = 13,
        FinishLeaving = 14,
        SetVoter = 15,
        AddNodeToMachine = 16,
    }

    public static void Write(IBufferWriter<byte> writer, MembershipChange change)
    {
        switch (change)
        {
            case AddNode add:
                writer.WriteByte((byte)(add.Node.JoinedBeside ? Kind.AddNodeToMachine : Kind.AddNode));
                MetadataCodec.WriteNode(writer, add.Node);
                if (add.Node.JoinedBeside)
                {
                    writer.WriteNode(add.Node.Machine);
                }

                writer.WriteBoolean(add.Replaces is not null);
                if (add.Replaces is { } replaced)
                {
                    writer.WriteNode(replaced);
                }

                writer.WriteTrailingName(add.Node.Name);
                break;
            case RemoveNode remove:
                writer.WriteByte((byte)Kind.RemoveNode);
                writer.WriteNode(remove.Node);
                writer.WriteBoolean(remove.IsGone);
                break;
            case KeepNode keep:
                writer.WriteByte((byte)Kind.KeepNode);
                writer.WriteNode(keep.Node);
                break;
            case SetVoter voter:
                writer.WriteByte((byte)Kind.SetVoter);
                writer.WriteNode(voter.Node);
                writer.WriteBoolean(voter.IsVoter);
                break;
            case FinishLeaving finish:
                writer.WriteByte((byte)Kind.FinishLeaving);
                writer.WriteNode(finish.Node);
                break;
            case BeginRingChange begin:
                writer.WriteByte((byte)Kind.BeginRingChange);
                writer.WriteInt64(begin.Ring.Value);
                WriteTokens(writer, begin.Tokens);
                break;
            case HoldRangesBack hold:
                writer.WriteByte((byte)Kind.HoldRangesBack);
                writer.WriteInt64(hold.Ring.Value);
                WriteNodes(writer, hold.Absent);
                break;
            case StepRingChange step:
                writer.WriteByte((byte)Kind.StepRingChange);
                writer.WriteInt64(step.Ring.Value);
                writer.WriteByte((byte)step.Move);
                break;
            case LoseVotes loss:
                writer.WriteByte((byte)Kind.LoseVotes);
                writer.WriteNode(loss.Node);
                if (loss.PeerAddress is { } address)
                {
                    writer.WriteEndPoint(address);
                }

                break;
            case TakeOver taking:
                writer.WriteByte((byte)Kind.TakeOver);
                WriteNodes(writer, taking.Gone);
                WriteNodes(writer, taking.Forgotten);
                writer.WriteInt64(taking.Tie);
                if (taking.Loss is { PeerAddress: { } proposer } own)
                {
                    writer.WriteNode(own.Node);
                    writer.WriteEndPoint(proposer);
                }

                break;
            case RestartGroups restart:
                writer.WriteByte((byte)Kind.RestartGroups);
                restart.Write(writer);
                break;
            case ChangeRack moved:
                writer.WriteByte((byte)Kind.ChangeRack);
                writer.WriteNode(moved.Node);
                writer.WriteString(moved.Rack);
                break;
            case MoveRaftMembers move:
                writer.WriteByte((byte)Kind.MoveSeats);
                writer.WriteInt32(move.Moves.Length);
                foreach (var one in move.Moves)
                {
                    writer.WriteUInt64(one.Group.Value);
                    writer.WriteNode(one.From ?? default);
                    writer.WriteNode(one.To ?? default);
                }

                break;
            case ConfirmRaftMembers take:
                writer.WriteByte((byte)Kind.TakeSeats);
                writer.WriteInt32(take.MemberIds.Count);
                foreach (var (group, roster) in take.MemberIds)
                {
                    writer.WriteUInt64(group.Value);
                    writer.WriteUInt64(roster);
                }

                break;
            case DivideGroup divide:
                writer.WriteByte((byte)Kind.DivideGroup);
                writer.WriteUInt64(divide.Group.Value);
                writer.WriteInt32(divide.Ends.Length);
                foreach (var token in divide.Ends)
                {
                    writer.WriteInt64(token.Value);
                }

                writer.WriteBoolean(divide.Keyspace is not null);
                if (divide.Keyspace is { } keyspace)
                {
                    writer.WriteString(keyspace);
                }

                break;
            default:
                throw new ArgumentException($"Unknown change of membership {change.GetType().Name}.", nameof(change));
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid membership change.</exception>
    public static MembershipChange Read(ref ByteReader reader)
    {
        var kind = (Kind)reader.ReadByte();
        switch (kind)
        {
            case Kind.AddNode or Kind.AddNodeToMachine:
                var added = MetadataCodec.ReadNode(ref reader);
                added = kind == Kind.AddNode ? added : added with { Machine = MemberNameCodec.ReadMachine(ref reader, added) };
                NodeId? replaced = reader.ReadBoolean("whether it replaces another") ? reader.ReadNode() : null;
                return new AddNode(added with { Name = reader.ReadTrailingName() }, replaced);
            case Kind.RemoveNode:
                var node = reader.ReadNode();
                return new RemoveNode(node, reader.ReadBoolean("whether it is gone"));
            case Kind.KeepNode:
                return new KeepNode(reader.ReadNode());
            case Kind.SetVoter:
                return new SetVoter(reader.ReadNode(), reader.ReadBoolean("is voter"));
            case Kind.FinishLeaving:
                return new FinishLeaving(reader.ReadNode());
            case Kind.BeginRingChange:
                var ring = new Epoch(reader.ReadInt64());
                return new BeginRingChange(ring, ReadTokens(ref reader));
            case Kind.HoldRangesBack:
                ring = new Epoch(reader.ReadInt64());
                return new HoldRangesBack(ring, ReadNodes(ref reader));
            case Kind.StepRingChange:
                ring = new Epoch(reader.ReadInt64());
                return new StepRingChange(ring, Known((RingMove)reader.ReadByte()));
            case Kind.LoseVotes:
                return new LoseVotes(reader.ReadNode(), reader.Remaining == 0 ? null : reader.ReadEndPoint("peer address"));
            case Kind.TakeOver:
                return new TakeOver(ReadNodes(ref reader), ReadNodes(ref reader))
                {
                    Tie = reader.ReadInt64(),
                    Loss = reader.Remaining == 0 ? null : new LoseVotes(reader.ReadNode(), reader.ReadEndPoint("peer address")),
                };
            case Kind.RestartGroups:
                return RestartGroups.Read(ref reader);
            case Kind.ChangeRack:
                node = reader.ReadNode();
                return new ChangeRack(node, reader.ReadString(NameBytesMax, "rack"));
            case Kind.MoveSeats:
                var moves = new MemberMove[reader.ReadCount(Limits.GroupsMax, 40, "seats to move")];
                for (var i = 0; i < moves.Length; i++)
                {
                    moves[i] = new MemberMove(new GroupId(reader.ReadUInt64()), ReadOptionalNode(ref reader), ReadOptionalNode(ref reader));
                }

                return new MoveRaftMembers([.. moves]);
            case Kind.TakeSeats:
                var taken = ImmutableSortedDictionary.CreateBuilder<GroupId, ulong>();
                GroupId? last = null;
                for (var left = reader.ReadCount(Limits.GroupsMax, 16, "groups with their seats"); left > 0; left--)
                {
                    taken.Add(LeaderLayoutCodec.ReadGroup(ref reader, ref last), reader.ReadUInt64());
                }

                return new ConfirmRaftMembers(taken.ToImmutable());
            case Kind.DivideGroup:
                var divided = new GroupId(reader.ReadUInt64());
                var at = new Token[reader.ReadCount(Limits.GroupsMax, 8, "tokens")];
                for (var i = 0; i < at.Length; i++)
                {
                    at[i] = new Token(reader.ReadInt64());
                }

                return new DivideGroup(divided, [.. at], reader.ReadBoolean("whether a group is divided by keyspaces") ? reader.ReadString(NameBytesMax, "keyspace") : null);
            default:
                throw new MalformedDataException($"change of membership: kind {(byte)kind} is not known");
        }
    }

    public static void WriteRing(IBufferWriter<byte> writer, RingState ring)
    {
        writer.WriteInt64(ring.Epoch.Value);
        writer.WriteInt64(ring.LeastPlaced.Value);
        writer.WriteByte((byte)(ring.Change?.Step ?? 0));
        if (ring.Change is { } change)
        {
            WriteTokens(writer, change.Tokens);
            writer.WriteInt32(change.Altered.Count);
            foreach (var keyspace in change.Altered)
            {
                writer.WriteString(keyspace);
            }

            WriteRacks(writer, change.Racks);
            WriteNodes(writer, change.Absent);
            WriteNodes(writer, change.Gone);
        }

        WriteNodes(writer, ring.Leaving);
        WriteNodes(writer, ring.Gone);
        WriteRacks(writer, ring.Racks);
        writer.WriteBoolean(ring.Leaders is not null);
        if (ring.Leaders is { } layout)
        {
            LeaderLayoutCodec.Write(writer, layout);
        }

        // Keyspaces with the same replication share a tenure map, so write each map once.
        var distinct = ring.Tenures.Values.Distinct().ToList();
        writer.WriteInt32(distinct.Count);
        distinct.ForEach(tenures => WriteTenures(writer, tenures));
        writer.WriteInt32(ring.Tenures.Count);
        foreach (var (keyspace, tenures) in ring.Tenures)
        {
            writer.WriteString(keyspace);
            writer.WriteVariable((uint)distinct.IndexOf(tenures));
        }
    }

    private static ImmutableSortedSet<string> ReadKeyspaces(ref ByteReader reader)
    {
        var keyspaces = ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal);
        string? last = null;
        for (var left = reader.ReadCount(Limits.KeyspacesMax, sizeof(int), "altered keyspaces"); left > 0; left--)
        {
            last = SchemaCodec.Ascending(last, reader.ReadString(NameBytesMax, "altered keyspace"), "altered keyspaces");
            keyspaces.Add(last);
        }

        return keyspaces.ToImmutable();
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid ring state.</exception>
    public static RingState ReadRing(ref ByteReader reader)
    {
        var (epoch, leastPlaced) = (new Epoch(reader.ReadInt64()), new Epoch(reader.ReadInt64()));
        var step = reader.ReadByte();
        var change = step == 0 ? null
            : new RingChange(Known((RingStep)step), ReadTokens(ref reader), ReadKeyspaces(ref reader), ReadRacks(ref reader))
            { Absent = ReadNodes(ref reader), Gone = ReadNodes(ref reader) };
        var leaving = ReadNodes(ref reader);
        var gone = ReadNodes(ref reader);
        var racks = ReadRacks(ref reader);
        var leaders = reader.ReadBoolean("whether leader-based keyspaces have a layout") ? LeaderLayoutCodec.Read(ref reader) : null;
        var distinct = new TenureMap[reader.ReadCount(Limits.KeyspacesMax, 8, "maps of tenures")];
        for (var i = 0; i < distinct.Length; i++)
        {
            distinct[i] = ReadTenures(ref reader);
        }

        var tenures = ImmutableSortedDictionary.CreateBuilder<string, TenureMap>(StringComparer.Ordinal);
        string? last = null;
        for (var left = reader.ReadCount(Limits.KeyspacesMax, 5, "keyspaces of a ring"); left > 0; left--)
        {
            last = SchemaCodec.Ascending(last, reader.ReadString(NameBytesMax, "keyspace of a ring"), "keyspaces of a ring");
            tenures.Add(last, reader.ReadVariable() is var place && place < (uint)distinct.Length ? distinct[place] : throw new MalformedDataException($"keyspace of a ring: there is no map {place}"));
        }

        return new RingState { Epoch = epoch, LeastPlaced = leastPlaced, Change = change, Leaving = leaving, Gone = gone, Racks = racks, Leaders = leaders, Tenures = tenures.ToImmutable() };
    }

    private static void WriteTokens(IBufferWriter<byte> writer, ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> tokens)
    {
        writer.WriteInt32(tokens.Count);
        foreach (var (node, some) in tokens)
        {
            writer.WriteNode(node);
            writer.WriteInt32(some.Length);
            foreach (var token in some)
            {
                writer.WriteInt64(token.Value);
            }
        }
    }

    private static ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> ReadTokens(ref ByteReader reader)
    {
        var tokens = ImmutableSortedDictionary.CreateBuilder<NodeId, ImmutableArray<Token>>();
        var last = default(NodeId);
        for (var left = reader.ReadCount(Limits.NodesMax, 20, "nodes with tokens"); left > 0; left--)
        {
            var node = reader.ReadNode();
            CheckAscending(tokens.Count == 0 || last.CompareTo(node) < 0);
            last = node;
            var some = new Token[reader.ReadCount(Limits.TokensPerNode, 8, "tokens")];
            for (var i = 0; i < some.Length; i++)
            {
                some[i] = new Token(reader.ReadInt64());
            }

            tokens.Add(node, [.. some]);
        }

        return tokens.ToImmutable();
    }

    private static void WriteRacks(IBufferWriter<byte> writer, ImmutableSortedDictionary<NodeId, string> racks)
    {
        writer.WriteInt32(racks.Count);
        foreach (var (node, rack) in racks)
        {
            writer.WriteNode(node);
            writer.WriteString(rack);
        }
    }

    private static ImmutableSortedDictionary<NodeId, string> ReadRacks(ref ByteReader reader)
    {
        var racks = ImmutableSortedDictionary.CreateBuilder<NodeId, string>();
        var last = default(NodeId);
        for (var left = reader.ReadCount(Limits.NodesMax, 20, "nodes in other racks"); left > 0; left--)
        {
            var node = reader.ReadNode();
            CheckAscending(racks.Count == 0 || last.CompareTo(node) < 0);
            last = node;
            racks.Add(node, reader.ReadString(NameBytesMax, "rack"));
        }

        return racks.ToImmutable();
    }

    public static void WriteNodes(IBufferWriter<byte> writer, ImmutableSortedSet<NodeId> nodes)
    {
        writer.WriteInt32(nodes.Count);
        foreach (var node in nodes)
        {
            writer.WriteNode(node);
        }
    }

    public static ImmutableSortedSet<NodeId> ReadNodes(ref ByteReader reader)
    {
        var nodes = new NodeId[reader.ReadCount(Limits.NodesMax, 16, "nodes")];
        for (var i = 0; i < nodes.Length; i++)
        {
            nodes[i] = reader.ReadNode();
            CheckAscending(i == 0 || nodes[i - 1].CompareTo(nodes[i]) < 0);
        }

        return [.. nodes];
    }

    /// <summary>Writes each distinct tenure in order of first appearance, then the spans.</summary>
    private static void WriteTenures(IBufferWriter<byte> writer, TenureMap tenures)
    {
        var distinct = tenures.Spans.Select(static span => span.Tenure).DistinctBy(static tenure => tenure.Identity).ToList();
        writer.WriteInt32(distinct.Count);
        foreach (var tenure in distinct)
        {
            writer.WriteUInt128(tenure.Name);
            writer.WriteInt64(tenure.Began.Value);
            writer.WriteUInt32(tenure.Table);
            writer.WriteInt32(tenure.Before.Length);
            foreach (var past in tenure.Before)
            {
                writer.WriteUInt128(past.Name);
                writer.WriteInt64(past.Began.Value);
            }

            writer.WriteInt32(tenure.Joined.Count);
            foreach (var (node, joining) in tenure.Joined)
            {
                writer.WriteNode(node);
                writer.WriteInt64(joining.Epoch.Value);
                writer.WriteUInt32(joining.Table);
            }

            writer.WriteBoolean(tenure.HeldBack is not null);
            if (tenure.HeldBack is { } held)
            {
                WriteNodes(writer, [.. held.Present]);
                WriteNodes(writer, [.. held.ToCome]);
            }
        }

        var places = distinct.Select(static (tenure, place) => (tenure.Identity, place)).ToDictionary();
        writer.WriteInt32(tenures.Spans.Length);
        foreach (var span in tenures.Spans)
        {
            writer.WriteInt64(span.End.Value);
            writer.WriteVariable((uint)places[span.Tenure.Identity]);
        }
    }

    private static TenureMap ReadTenures(ref ByteReader reader)
    {
        var tenures = new Tenure[reader.ReadCount(Limits.TenuresMax, 32, "tenures")];
        for (var i = 0; i < tenures.Length; i++)
        {
            tenures[i] = ReadTenure(ref reader);
        }

        var spans = new TenureSpan[reader.ReadCount(Limits.TenuresMax, 9, "spans of tenures")];
        for (var i = 0; i < spans.Length; i++)
        {
            var end = new Token(reader.ReadInt64());
            var place = reader.ReadVariable();
            CheckAscending(i == 0 || spans[i - 1].End.CompareTo(end) < 0);
            spans[i] = place < tenures.Length ? new TenureSpan(end, tenures[place]) : throw new MalformedDataException($"span of a ring: there is no tenure {place}");
        }

        return new TenureMap([.. spans]);
    }

    private static Tenure ReadTenure(ref ByteReader reader)
    {
        var name = reader.ReadUInt128();
        var began = new Epoch(reader.ReadInt64());
        var table = reader.ReadUInt32();
        var before = new PastTenure[reader.ReadCount(Tenure.BeforeMax, 24, "past tenures")];
        for (var i = 0; i < before.Length; i++)
        {
            before[i] = new PastTenure(reader.ReadUInt128(), new Epoch(reader.ReadInt64()));
        }

        var joined = ImmutableSortedDictionary.CreateBuilder<NodeId, Joining>();
        var last = default(NodeId);
        for (var left = reader.ReadCount(Limits.NodesMax, 28, "nodes that joined"); left > 0; left--)
        {
            var node = reader.ReadNode();
            CheckAscending(joined.Count == 0 || last.CompareTo(node) < 0);
            last = node;
            joined.Add(node, new Joining(new Epoch(reader.ReadInt64()), reader.ReadUInt32()));
        }

        var heldBack = reader.ReadBoolean("whether ranges are held back") ? new RangeReplicas([.. ReadNodes(ref reader)], [.. ReadNodes(ref reader)], RingStep.Filling) : null;
        return new Tenure(name, began, table, [.. before], joined.ToImmutable()) { HeldBack = heldBack };
    }

    private static T Known<T>(T value)
        where T : struct, Enum => Enum.IsDefined(value) ? value : throw new MalformedDataException($"{typeof(T).Name}: {value} is not known");

    /// <summary>Reads a node id; all zeros mean null.</summary>
    private static NodeId? ReadOptionalNode(ref ByteReader reader) => reader.ReadNode() is var node && node == default ? null : node;

    private static void CheckAscending(bool rises)
    {
        if (!rises)
        {
            throw new MalformedDataException("ring: not in ascending order");
        }
    }
}
