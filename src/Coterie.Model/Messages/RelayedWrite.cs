using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// A mutation for several replicas in one data centre, sent to one of them. The reply has one byte for each target: the status of that
/// replica's reply.
/// </summary>
public readonly ref struct RelayedWrite(bool isStamped, ImmutableArray<NodeId> targets, ReadOnlySpan<byte> mutation)
{
    /// <summary>Whether a node's clock assigned the mutation's timestamps.</summary>
    public bool IsStamped { get; } = isStamped;

    /// <summary>The replicas that are to get the mutation. The receiver is one of them.</summary>
    public ImmutableArray<NodeId> Targets { get; } = targets;

    public ReadOnlySpan<byte> Mutation { get; } = mutation;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(IsStamped ? (byte)1 : (byte)0);
        destination.WriteVariable((uint)Targets.Length);
        foreach (var target in Targets)
        {
            destination.WriteNode(target);
        }

        destination.Write(Mutation);
    }

    /// <exception cref="MalformedDataException">The request is invalid. The mutation is not checked here.</exception>
    public static RelayedWrite Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var flags = reader.ReadByte();
        var count = reader.ReadCount(Limits.NodesMax, "targets");
        if (flags > 1 || count == 0)
        {
            throw new MalformedDataException("a relayed write with unknown flags or no target");
        }

        var targets = ImmutableArray.CreateBuilder<NodeId>(count);
        while (targets.Count < count)
        {
            targets.Add(reader.ReadNode());
        }

        return new RelayedWrite(flags == 1, targets.MoveToImmutable(), body[reader.Position..]);
    }
}
