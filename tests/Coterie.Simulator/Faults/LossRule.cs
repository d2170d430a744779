using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Faults;

/// <summary>Decides which nodes can be lost permanently at this moment without breaking the guarantees of QUORUM.</summary>
/// <remarks>
/// <para>A member is <i>lost</i> from when it is chosen for removal until the ring drops it, and from when its disk is wiped until it has recovered.
/// A node that is only down, partitioned or slow is not lost, since it returns with its data. With the node in question counted as lost,
/// all of this must hold:</para>
/// <list type="bullet">
/// <item>Fewer than a majority of a leaderless range's replicas are lost: at most one if there are two or three, at most two if there are four or five.
/// An acknowledged write is on a majority, so a copy remains.</item>
/// <item>A majority of each Raft group remains: one of three or four may be lost, two of five. Only a majority can replace members.</item>
/// <item>Both rules hold for current and future replicas, since the next metadata entry may make the future ones current.</item>
/// <item>A Raft group changes one member at a time, so its voters may be any mix of its old and new members. Their losses count together,
/// against the smaller of its two sizes.</item>
/// <item>The voters that are neither lost nor leaving outnumber the lost nodes that may still vote or become voters. Otherwise no majority
/// could decide the removal.</item>
/// </list>
/// <para>A logged batch completes only if the nodes that hold its log record or its hints survive. If batches are checked, a
/// node may be lost only while it holds no hint for a surviving member and no sole copy of a batch.</para>
/// </remarks>
/// <param name="sparesDatacenters">Whether the first rule must also hold for the replicas in each data centre.</param>
internal sealed class LossRule(SimulatedCluster cluster, bool sparesDatacenters)
{
    private readonly HashSet<SimulatedNode> _emptied = [];

    /// <summary>Updates which nodes have recovered all that they lost.</summary>
    public void Observe()
    {
        foreach (var node in cluster.Nodes.Where(static node => node is { IsWhole: true, Node.KnowsLostMemberships: true }))
        {
            _emptied.Remove(node);
        }
    }

    public void NoteEmptied(SimulatedNode node) => _emptied.Add(node);

    /// <summary>Whether the node is a member whose disk, or the whole node, can be lost now.</summary>
    public bool CanLose(SimulatedNode node)
    {
        Observe();
        var metadata = cluster.Newest;
        if (metadata.MemberAt(node.Peer) is not { } id || metadata.Ring.Gone.Contains(id))
        {
            return false;
        }

        var lost = Lost(metadata).Append(id).ToHashSet();
        return CanVote(metadata, lost, leaver: null)
            && (metadata.Ring.Leaders?.Groups.Values ?? []).All(roster => KeepsMajority(roster, lost))
            && metadata.Stored.Values.All(keyspace => PlacedRange.AllOf(metadata, keyspace).SelectMany(SidesOf).All(side => keyspace.IsLeaderBased
                ? side.Count(one => !lost.Contains(one.Id)) >= ReplicaCounts.Majority(side.Count)
                : QuorumsOf(side).All(all => all.Count(one => lost.Contains(one.Id)) < ReplicaCounts.Majority(all.Count()))));
    }

    /// <summary>Whether the node sets an old disk aside without an operator. Each of its ranges needs three replicas for that.</summary>
    public bool CanSetAside(SimulatedNode node)
    {
        var metadata = cluster.Newest;
        var id = metadata.MemberAt(node.Peer);
        var sides = metadata.Stored.Values.SelectMany(keyspace => PlacedRange.AllOf(metadata, keyspace)).SelectMany(SidesOf);
        return CanLose(node) && sides.All(side => side.Count >= 3 || side.All(one => one.Id != id));
    }

    /// <summary>Whether enough voters remain without this node to remove the nodes that were given up.</summary>
    public bool CanLeave(SimulatedNode node) => cluster.GivenUp.Count == 0 || (cluster.Newest is var metadata && CanVote(metadata, [.. Lost(metadata)], node));

    /// <summary>Whether every logged batch can complete without this node. False if the node is not running.</summary>
    public bool CanFinishBatchesWithout(SimulatedNode node)
    {
        var metadata = cluster.Newest;
        var lost = Lost(metadata).ToHashSet();
        var others = cluster.Nodes.Where(other => other != node && metadata.MemberAt(other.Peer) is { } id && !lost.Contains(id));
        return node is { IsServing: true, Node: { HintsStoring: 0 } running }
            && running.HintsWaiting.All(waiting => lost.Contains(waiting.Target))
            && !BatchesOf(node).Except(others.SelectMany(BatchesOf)).Any();
    }

    /// <summary>Returns the probe names of the rare situations that removing this member now would test.</summary>
    public IEnumerable<string> SituationsOf(SimulatedNode node)
    {
        var metadata = cluster.Newest;
        var (ring, id) = (metadata.Ring, metadata.MemberAt(node.Peer)!.Value);
        var others = IdsOf(cluster.GivenUp, metadata).Union(ring.Gone).ToHashSet();
        var ranges = metadata.Stored.Values.SelectMany(keyspace => PlacedRange.AllOf(metadata, keyspace)).ToList();
        var own = ranges.FindAll(range => range.Present.Any(one => one.Id == id));
        (bool IsMet, string Name)[] situations =
        [
            (ranges.Exists(static range => range.ToCome is not null), "while ranges move"),
            (ring.Change is { Step: RingStep.Joint }, "in the joint step"),
            (ranges.Exists(static range => range.IsHeldBack), "while ranges are held back"),
            (metadata.Nodes.Values.Any(one => one.Id != id && one.Tokens.IsEmpty && !ring.Leaving.Contains(one.Id)), "while another joins"),
            (ring.Leaving.Except(others).Any(one => one != id), "while another leaves"),
            (metadata.Keyspaces.Values.Any(static keyspace => keyspace.PendingReplication is not null), "while the number of copies changes"),
            (metadata.Nodes[id].Tokens.IsEmpty && !ring.Leaving.Contains(id), "while it joins"),
            (ring.Leaving.Contains(id), "while it leaves"),
            (cluster.Nodes.Any(other => other != node && !other.IsServing), "while another is down"),
            (others.Count > 0, "while another is removed"),
            (own.Exists(range => range.Present.Any(one => others.Contains(one.Id))), "as the second replica of a range"),
            (BatchesOf(node).Count > 0, "with batches that it keeps"),
        ];
        return situations.Where(static situation => situation.IsMet).Select(static situation => $"given up {situation.Name}");
    }

    private static bool KeepsMajority(RaftRoster roster, HashSet<NodeId> lost)
    {
        var size = Math.Min(roster.In(roster.Present).Count(), roster.In(roster.Wanted).Count());
        return !roster.IsMoving || size - lost.Count(roster.Has) >= ReplicaCounts.Majority(size);
    }

    private static IEnumerable<IReadOnlyList<NodeInfo>> SidesOf(PlacedRange range) => new[] { range.Present, range.ToCome, range.Later }.OfType<IReadOnlyList<NodeInfo>>();

    private static IEnumerable<NodeId> IdsOf(IEnumerable<SimulatedNode> nodes, ClusterMetadata metadata) => nodes.Select(node => metadata.MemberAt(node.Peer)).OfType<NodeId>();

    private static List<Guid> BatchesOf(SimulatedNode node)
    {
        var batches = new List<Guid>();
        if (node is { IsServing: true, Engine: { } engine })
        {
            using var cursor = engine.Scan(StorageArea.Hints, HintKey.BatchesLower, HintKey.BatchesUpper, reverse: false);
            while (cursor.MoveNext() && HintKey.TryReadBatch(cursor.Key, out var id))
            {
                batches.Add(id);
            }
        }

        return batches;
    }

    /// <summary>The sets of a range's replicas among which majorities are counted.</summary>
    private IEnumerable<IEnumerable<NodeInfo>> QuorumsOf(IReadOnlyList<NodeInfo> replicas) =>
        sparesDatacenters ? [replicas, .. replicas.GroupBy(static one => one.Datacenter)] : [replicas];

    private IEnumerable<NodeId> Lost(ClusterMetadata metadata) => IdsOf(cluster.GivenUp.Concat(_emptied), metadata).Union(metadata.Ring.Gone);

    private bool CanVote(ClusterMetadata metadata, HashSet<NodeId> lost, SimulatedNode? leaver)
    {
        var leaving = IdsOf(cluster.Nodes.Where(node => node.WasToldToLeave || node == leaver), metadata).ToHashSet();
        var staying = metadata.Voters.Count(voter => metadata.MemberAt(voter) is { } id && !lost.Contains(id) && !leaving.Contains(id));
        return staying > lost.Count(id => !metadata.Ring.Gone.Contains(id));
    }
}
