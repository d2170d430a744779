using System.IO.Hashing;

namespace Coterie.Model.Ids;

/// <summary>
/// The id of a Raft group, hashed from its initial node ids so that every node computes the same value. One group serves all leader-based
/// keyspaces with the same replicas. The id stays the same when members are replaced.
/// </summary>
public readonly record struct GroupId(ulong Value) : IComparable<GroupId>
{
    /// <summary>Computes the id of the Raft group with these nodes, in any order.</summary>
    /// <param name="since">The epoch at which the group was created; null as long as no group has ever changed its members.</param>
    public static GroupId Of(IEnumerable<NodeId> nodes, Epoch? since = null)
    {
        Span<byte> id = stackalloc byte[16];
        var hash = new XxHash3();
        foreach (var node in nodes.Order())
        {
            Check.That(node.Value.TryWriteBytes(id, bigEndian: true, out _));
            hash.Append(id);
        }

        if (since is { } epoch)
        {
            Check.That(BitConverter.TryWriteBytes(id, epoch.Value));
            hash.Append(id[..sizeof(long)]);
        }

        return new GroupId(hash.GetCurrentHashAsUInt64());
    }

    /// <summary>Computes the id of a Raft group that is split from this one and takes over some of its ranges.</summary>
    /// <param name="since">The epoch of the metadata entry that splits the group.</param>
    /// <param name="part">The number of the part, starting at 1.</param>
    public GroupId Part(Epoch since, int part)
    {
        Span<byte> name = stackalloc byte[(2 * sizeof(long)) + sizeof(int)];
        Check.That(BitConverter.TryWriteBytes(name, Value) && BitConverter.TryWriteBytes(name[sizeof(long)..], since.Value) && BitConverter.TryWriteBytes(name[(2 * sizeof(long))..], part));
        return new GroupId(XxHash3.HashToUInt64(name));
    }

    public int CompareTo(GroupId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString("x16", System.Globalization.CultureInfo.InvariantCulture);
}
