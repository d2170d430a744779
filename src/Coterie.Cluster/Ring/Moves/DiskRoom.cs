using System.Buffers;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Ring.Moves;

/// <summary>A node's room for more copies.</summary>
/// <param name="FreeBytes">0 if the disk is nearly full, and <see cref="long.MaxValue"/> if its free space is unknown.</param>
/// <param name="StoredBytes">How much the node stores of each keyspace that has a provisional factor or a pending change.</param>
public sealed record DiskRoom(long FreeBytes, IReadOnlyDictionary<string, long> StoredBytes) : IWritable
{
    private const int NameBytesMax = 1024;
    private const int LeastKeyspaceBytes = sizeof(int) + sizeof(long);

    /// <summary>The free space needed for each byte that a machine is to receive. Shares are uneven, and compactions need room.</summary>
    private const double Margin = 1.5;

    public static DiskRoom None { get; } = new(0, new Dictionary<string, long>());

    /// <summary>Whether every machine has room for its share of the raise, and of the changes of replication that are pending.</summary>
    /// <param name="machines">The answers of the nodes in the raise's place, by machine. The nodes of a machine may share a disk.</param>
    public static bool Suffices(RaiseFactor raise, ClusterMetadata metadata, IReadOnlyList<DiskRoom[]> machines)
    {
        var shares = (
            from keyspace in metadata.Keyspaces.Values
            where keyspace.Name == raise.Keyspace || keyspace.PendingReplication is not null
            let oneCopy = machines.Sum(nodes => Stored(nodes, keyspace.Name)) / Math.Max(1, CopiesOf(keyspace.Replication))
            let copies = keyspace.Name == raise.Keyspace ? raise.Place.Copies : CopiesOf(keyspace.RequestedReplication)
            select (keyspace.Name, Bytes: oneCopy * copies / machines.Count)).ToList();
        return machines.Count >= raise.Place.Copies && machines.All(nodes =>
            Margin * shares.Sum(share => Math.Max(0, share.Bytes - Stored(nodes, share.Name))) < nodes.Min(static node => node.FreeBytes));

        static double Stored(DiskRoom[] nodes, string keyspace) => nodes.Sum(node => (double)node.StoredBytes.GetValueOrDefault(keyspace));

        int CopiesOf(ReplicationStrategy replication) => CopyPlace.Of(replication)
            .Where(place => place.Datacenter is null || raise.Place.Datacenter is null || place.Datacenter == raise.Datacenter)
            .Sum(static place => place.Copies);
    }

    /// <exception cref="MalformedDataException">The reply is malformed.</exception>
    public static DiskRoom Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var (free, stored) = (reader.ReadInt64(), new Dictionary<string, long>(StringComparer.Ordinal));
        for (var left = reader.ReadCount(Limits.KeyspacesMax, LeastKeyspaceBytes, "keyspaces"); left > 0; left--)
        {
            stored[reader.ReadString(NameBytesMax, "keyspace name")] = reader.ReadInt64();
        }

        reader.ExpectEnd("the room on a disk");
        return new DiskRoom(free, stored);
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(FreeBytes);
        destination.WriteInt32(StoredBytes.Count);
        foreach (var (keyspace, bytes) in StoredBytes)
        {
            destination.WriteString(keyspace);
            destination.WriteInt64(bytes);
        }
    }
}
