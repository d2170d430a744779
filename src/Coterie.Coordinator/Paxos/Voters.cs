using System.Buffers;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Ring;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Paxos;

/// <summary>The replicas that take part in a partition's Paxos rounds.</summary>
/// <param name="Majority">The quorum size. Any two quorums must overlap, so it is larger while the range moves.</param>
/// <param name="Present">How many of the first nodes currently hold the partition. The rest are its future replicas.</param>
/// <param name="Placed">The epoch of the metadata from which the nodes were chosen.</param>
internal sealed record Voters(NodeId[] Nodes, int Majority, int Present, Epoch Placed)
{
    public int Count => Nodes.Length;

    /// <summary>Whether these are the voters of LOCAL_SERIAL, even if the partition has no other replicas.</summary>
    public bool IsLocal { get; private init; }

    /// <summary>Whether new proposals belong to the orders of both serial levels, because all replicas are in one data centre.</summary>
    public bool IsShared { get; private init; }

    /// <summary>Whether rounds concern only the order of their own level, because the replicas are in several data centres.</summary>
    public bool IsSeparate { get; private init; }

    /// <summary>The partition's other replicas. They get decided proposals as plain writes, since they may have their own order.</summary>
    public NodeId[] Others { get; private init; } = [];

    /// <summary>Returns all of the partition's replicas, and its current Paxos participants.</summary>
    /// <param name="isLocal">Whether only this data centre's replicas take part (LOCAL_SERIAL).</param>
    public static (ReplicaSet Replicas, Voters Voters) Find(ReplicaMaps maps, string keyspace, Token token, bool isLocal)
    {
        var metadata = maps.Metadata;
        var replicas = maps.For(keyspace)?.Lookup(token) ?? ReplicaSet.Empty;
        var all = new Voters([.. replicas.Nodes], replicas.Majority, replicas.Present, metadata.Epoch)
        {
            IsShared = replicas.CountByDatacenter.Count == 1,
            IsSeparate = replicas.CountByDatacenter.Count > 1,
        };
        if (!isLocal)
        {
            return (replicas, all);
        }

        NodeId[] near = [.. replicas.LocalIndexes.Select(i => replicas.Nodes[i])];
        var present = replicas.LocalIndexes.Count(i => i < replicas.Present);
        NodeId[] far = [.. replicas.Nodes.Except(near)];
        return (replicas, all with { Nodes = near, Majority = replicas.LocalMajority, Present = present, IsLocal = true, Others = far });
    }

    /// <summary>The voters without removed nodes, if they leave no majority, as with two copies. All must then answer.</summary>
    /// <remarks>That suffices to finish proposals: the remaining voters overlap every majority, so they have each decided one.</remarks>
    public Voters Remaining(IReadOnlySet<NodeId> gone)
    {
        NodeId[] remaining = [.. Nodes.Where(node => !gone.Contains(node))];
        var present = Nodes.Take(Present).Count(node => !gone.Contains(node));
        return remaining.Length >= Majority || present == 0
            ? this
            : this with { Nodes = remaining, Majority = remaining.Length, Present = present };
    }

    /// <summary>A proposal of an earlier round, as these voters may decide it. It may have been shared then.</summary>
    public Proposal Adopt(Proposal earlier) => IsSeparate ? earlier.OnlyAt(IsLocal) : earlier;

    /// <summary>One of the voters, as a quorum by itself.</summary>
    public Voters Only(int slot) => this with { Nodes = [Nodes[slot]], Majority = 1, Present = 1 };

    /// <summary>Encodes the read command that identifies the partition and rows in Paxos messages.</summary>
    public static byte[] Encode(ReadCommand read)
    {
        var destination = new ArrayBufferWriter<byte>();
        read.Encode(destination);
        return destination.WrittenSpan.ToArray();
    }
}
