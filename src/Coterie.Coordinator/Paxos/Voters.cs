using System.Buffers;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Paxos;

/// <summary>Which replicas of a partition agree.</summary>
/// <param name="Majority">So many that any two such sets meet; more than half while the range moves.</param>
/// <param name="Present">So many of them, from the first on, keep the partition now; the others are to come.</param>
/// <param name="Placed">The epoch by which they were chosen.</param>
internal sealed record Voters(NodeId[] Nodes, int Majority, int Present, Epoch Placed)
{
    public int Count => Nodes.Length;

    /// <summary>Who agrees on the partition now, and all of its replicas.</summary>
    /// <param name="isLocal">At LOCAL_SERIAL: those of this data centre alone.</param>
    public static (ReplicaSet Replicas, Voters Voters) Find(ReplicaMaps maps, string keyspace, Token token, bool isLocal)
    {
        var placed = maps.Metadata.Epoch;
        var replicas = maps.For(keyspace)?.Lookup(token) ?? ReplicaSet.Empty;
        return (replicas, isLocal
            ? new([.. replicas.LocalIndexes.Select(i => replicas.Nodes[i])], replicas.LocalMajority, replicas.LocalIndexes.Count(i => i < replicas.Present), placed)
            : new([.. replicas.Nodes], replicas.Majority, replicas.Present, placed));
    }

    /// <summary>The partition of the command, as replicas are asked about it.</summary>
    public static byte[] Encode(ReadCommand read)
    {
        var destination = new ArrayBufferWriter<byte>();
        read.Encode(destination);
        return destination.WrittenSpan.ToArray();
    }
}
