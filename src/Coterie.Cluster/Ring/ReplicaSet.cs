using System.Collections.Immutable;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Ring;

/// <summary>The replicas of a token range in placement order (the first owns the range), with precomputed quorum sizes for coordinators. Immutable, and shared
/// by all ranges with the same replicas in the same order.</summary>
/// <remarks>While a range moves, the set includes its future replicas (<see cref="Moving"/>). In the joint state, more replies are required, so that they
/// satisfy both the old and the new replica set, whichever nodes send them. The number of tolerated failures stays the same.</remarks>
public sealed class ReplicaSet
{
    private readonly ImmutableArray<ReplicaSet> _sides = [];
    private readonly int _factor;
    private readonly int _localFactor;

    /// <param name="localDatacenter">This node's data centre.</param>
    /// <param name="strategy">The keyspace's replication strategy; null to take the replication factors from the given nodes.</param>
    /// <param name="group">The Raft group id; null for leaderless replicas.</param>
    public ReplicaSet(ImmutableArray<NodeId> nodes, ImmutableArray<string> datacenters, string localDatacenter, ReplicationStrategy? strategy = null, GroupId? group = null)
    {
        Nodes = nodes;
        Group = group ?? GroupId.Of(nodes);
        Datacenters = datacenters;
        Answering = Present = nodes.Length;
        CountByDatacenter = datacenters.CountBy(name => name).ToImmutableSortedDictionary(StringComparer.Ordinal);
        LocalIndexes = [.. Enumerable.Range(0, nodes.Length).Where(i => string.Equals(datacenters[i], localDatacenter, StringComparison.Ordinal))];
        Majority = ReplicaCounts.Majority(nodes.Length);
        LocalMajority = ReplicaCounts.Majority(LocalIndexes.Length);
        var factors = strategy?.FactorsSeenFrom(localDatacenter) ?? CountByDatacenter;
        (_factor, _localFactor) = (factors.Values.Sum(), factors.GetValueOrDefault(localDatacenter));
        MajorityByDatacenter = strategy is NetworkTopologyStrategy
            ? factors.Where(static pair => pair.Value > 0).ToImmutableSortedDictionary(static pair => pair.Key, static pair => ReplicaCounts.Majority(pair.Value), StringComparer.Ordinal)
            : null;
    }

    /// <param name="sides">The current and the future replica set.</param>
    private ReplicaSet(ImmutableArray<NodeId> nodes, ImmutableArray<string> datacenters, string localDatacenter, ImmutableArray<ReplicaSet> sides, bool answerTogether)
        : this(nodes, datacenters, localDatacenter, group: sides[0].Group)
    {
        var present = sides[0];
        Present = present.Count;
        _sides = answerTogether ? sides : [present];
        if (!answerTogether)
        {
            Answering = present.Count;
            LocalIndexes = present.LocalIndexes;
        }

        Majority = Over(Answering, static side => side.Count, static side => side.Majority);
        LocalMajority = Over(LocalIndexes.Length, static side => side.LocalIndexes.Length, static side => side.LocalMajority);
        MajorityByDatacenter = _sides.Any(static side => side.MajorityByDatacenter is null) ? null
            : _sides.SelectMany(static side => side.MajorityByDatacenter!.Keys).Distinct().ToImmutableSortedDictionary(
                static datacenter => datacenter,
                datacenter => Over(_sides.Length == 1 ? present.CountIn(datacenter) : CountIn(datacenter),
                    side => side.CountIn(datacenter),
                    side => side.MajorityByDatacenter!.GetValueOrDefault(datacenter)),
                StringComparer.Ordinal);
    }

    public static ReplicaSet Empty { get; } = new([], [], "");

    public ImmutableArray<NodeId> Nodes { get; }

    /// <summary>The data centre of each of <see cref="Nodes"/>, by the same index.</summary>
    public ImmutableArray<string> Datacenters { get; }

    /// <summary>The number of these replicas in each data centre. Below the replication factor if there are too few nodes.</summary>
    public ImmutableSortedDictionary<string, int> CountByDatacenter { get; }

    /// <summary>The indexes into <see cref="Nodes"/> of the serving replicas in this node's data centre, in placement order.</summary>
    public ImmutableArray<int> LocalIndexes { get; }

    public int Count => Nodes.Length;

    /// <summary>How many of the first <see cref="Nodes"/> count towards quorums. The rest receive writes but are not waited for.</summary>
    public int Answering { get; }

    /// <summary>How many of the first <see cref="Nodes"/> are current replicas. The rest are future replicas.</summary>
    public int Present { get; }

    /// <summary>The id of the group that these replicas form, regardless of which of them owns a range.</summary>
    public GroupId Group { get; }

    /// <summary>The quorum size. Any two quorums intersect, including those from before and after a range move.</summary>
    public int Majority { get; }

    /// <summary>The quorum size among the replicas in this node's data centre.</summary>
    public int LocalMajority { get; }

    /// <summary>The replies required per data centre for EACH_QUORUM; null under SimpleStrategy, which ignores data centres.</summary>
    public ImmutableSortedDictionary<string, int>? MajorityByDatacenter { get; }

    /// <summary>Creates the replica set of a moving range.</summary>
    /// <param name="present">The current replicas.</param>
    /// <param name="toCome">The future replicas.</param>
    /// <param name="answerTogether">True in the joint state; false if the future replicas only receive writes.</param>
    public static ReplicaSet Moving(ReplicaSet present, ReplicaSet toCome, bool answerTogether, string localDatacenter)
    {
        var joining = Enumerable.Range(0, toCome.Count).Where(i => !present.Contains(toCome.Nodes[i])).ToList();
        return new ReplicaSet(
            [.. present.Nodes, .. joining.Select(i => toCome.Nodes[i])],
            [.. present.Datacenters, .. joining.Select(i => toCome.Datacenters[i])],
            localDatacenter,
            [present, toCome],
            answerTogether);
    }

    /// <summary>The number of replies required, from all replicas or from those in this node's data centre.</summary>
    /// <remarks>Uses this set's own replication factor, which may differ from the one a statement was compiled with.</remarks>
    public int Required(ReplicaRequirement requirement) =>
        !_sides.IsEmpty ? RequiredOfSides(requirement)
        : requirement.Share == ReplicaShare.MajorityOrOne ? requirement.In(PresentIn(requirement.Scope))
        : requirement.In(requirement.Scope == RequirementScope.LocalDatacenter ? _localFactor : _factor);

    /// <summary>The number of current replicas that count in this scope.</summary>
    public int PresentIn(RequirementScope scope) =>
        !_sides.IsEmpty ? _sides[0].PresentIn(scope) : scope == RequirementScope.LocalDatacenter ? LocalIndexes.Length : Count;

    /// <summary>The node's index in <see cref="Nodes"/>, or -1 if it is not a replica. A linear scan, since sets are small.</summary>
    public int IndexOf(NodeId node)
    {
        var nodes = Nodes;
        for (var i = 0; i < nodes.Length; i++)
        {
            if (nodes[i] == node)
            {
                return i;
            }
        }

        return -1;
    }

    public bool Contains(NodeId node) => IndexOf(node) >= 0;

    /// <summary>Whether the same replies satisfy both sets of one keyspace, which then differ at most in their order.</summary>
    public bool HasSameQuorums(ReplicaSet other)
    {
        var isSame = _sides.IsEmpty && other._sides.IsEmpty
            && (Count, _factor, _localFactor) == (other.Count, other._factor, other._localFactor);
        for (var i = 0; isSame && i < Count; i++)
        {
            isSame = other.Contains(Nodes[i]);
        }

        return isSame || other == this;
    }

    /// <summary>Computes <see cref="Required"/> for a moving range. It is a separate method so that other ranges allocate no closure.</summary>
    private int RequiredOfSides(ReplicaRequirement requirement) => requirement.Scope == RequirementScope.LocalDatacenter
        ? Over(LocalIndexes.Length, static side => side.LocalIndexes.Length, side => side.Required(requirement))
        : Over(Answering, static side => side.Count, side => side.Required(requirement));

    private int CountIn(string datacenter) => CountByDatacenter.GetValueOrDefault(datacenter);

    /// <summary>The smallest number of replies that satisfies both the old and the new replica set, whichever nodes send them.</summary>
    private int Over(int all, Func<ReplicaSet, int> countOf, Func<ReplicaSet, int> neededOf)
    {
        var most = 0;
        foreach (var side in _sides)
        {
            var needed = neededOf(side);
            most = Math.Max(most, needed == 0 ? 0 : all - countOf(side) + needed);
        }

        return most;
    }
}
