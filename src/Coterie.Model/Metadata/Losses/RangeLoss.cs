using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata.Losses;

/// <summary>How much a <see cref="RangeLoss"/> has cost.</summary>
public enum LossKind : byte
{
    /// <summary>No copy is left, so reads and writes fail.</summary>
    AllCopies = 1,

    /// <summary>A copy has survived and is served, but writes that only the lost ones had are missing.</summary>
    Quorum = 2,

    /// <summary>An operator has accepted the loss. The record stays, because some replicas may be down and learn of it later.</summary>
    Accepted = 3,
}

/// <summary>
/// The cluster's record that some nodes have lost their copies of some tables at the same time. See docs/decisions/0056-lost-ranges.md.
/// </summary>
/// <param name="Nodes">The nodes whose copies were lost. A range has lost all its copies if these include all its replicas.</param>
/// <param name="Tables">The tables' storage ids.</param>
public sealed record RangeLoss(LossKind Kind, ImmutableSortedSet<NodeId> Nodes, ImmutableSortedSet<uint> Tables)
{
    /// <summary>The reason that a client is given for a range without a copy.</summary>
    public const string Advice = "All copies of these rows were lost. Put the lost disk back, or give them up with: coterie accept-loss";

    /// <summary>The format level from which losses are detected and recorded.</summary>
    public static FormatLevel Since { get; } = new(13);

    /// <summary>The replica that has reported the loss of all copies; the default value for the other kinds.</summary>
    public NodeId Reporter { get; init; }

    /// <summary>Whether the record concerns the table on all of these replicas.</summary>
    public bool Covers(StorageId table, IEnumerable<NodeId> replicas) => Tables.Contains(table.Value) && Nodes.IsSupersetOf(replicas);

    public bool Equals(RangeLoss? other) => other is not null && DiffersOnlyInTables(other) && Tables.SetEquals(other.Tables);

    public override int GetHashCode() => HashCode.Combine(Kind, Reporter, Nodes.Count, Tables.Count);

    internal bool DiffersOnlyInTables(RangeLoss other) =>
        (Kind, Reporter) == (other.Kind, other.Reporter) && Nodes.SetEquals(other.Nodes);

    internal static ImmutableArray<RangeLoss> ReadAll(ref ByteReader reader)
    {
        var losses = new RangeLoss[reader.ReadCount(Limits.LossesMax, 25, "losses")];
        for (var i = 0; i < losses.Length; i++)
        {
            losses[i] = Read(ref reader);
        }

        return [.. losses];
    }

    internal static void WriteAll(IBufferWriter<byte> writer, ImmutableArray<RangeLoss> losses)
    {
        writer.WriteInt32(losses.Length);
        foreach (var loss in losses)
        {
            loss.Write(writer);
        }
    }

    private static RangeLoss Read(ref ByteReader reader)
    {
        var kind = (LossKind)reader.ReadByte();
        var nodes = MembershipCodec.ReadNodes(ref reader);
        var tables = new uint[reader.ReadCount(Limits.MetadataBytesMax, sizeof(uint), "tables of a loss")];
        var isValid = Enum.IsDefined(kind);
        for (var i = 0; i < tables.Length; i++)
        {
            tables[i] = reader.ReadUInt32();
            isValid &= i == 0 || tables[i - 1] < tables[i];
        }

        return !isValid
            ? throw new MalformedDataException("loss: its kind is not known, or its tables are not in ascending order")
            : new RangeLoss(kind, nodes, [.. tables]) { Reporter = reader.ReadNode() };
    }

    private void Write(IBufferWriter<byte> writer)
    {
        writer.WriteByte((byte)Kind);
        MembershipCodec.WriteNodes(writer, Nodes);
        writer.WriteInt32(Tables.Count);
        foreach (var table in Tables)
        {
            writer.WriteUInt32(table);
        }

        writer.WriteNode(Reporter);
    }
}
