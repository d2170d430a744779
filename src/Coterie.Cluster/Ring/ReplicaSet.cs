using System.Collections.Immutable;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Ring;

/// <summary>
/// The replicas of a token range in the order of placement (the first is the range's owner), with what a coordinator asks about them
/// worked out beforehand. Immutable, and one instance for all ranges with the same replicas in the same order.
/// </summary>
/// <remarks>
/// While the range moves, those that will keep it are among them (<see cref="Moving"/>). Once they answer, too, so many more answers are needed
/// that as many of the old replicas as always, and as many of the new ones, are among those that have answered, whoever they are: as many may be missing as before.
/// </remarks>
public sealed class ReplicaSet
{
    private readonly ImmutableArray<ReplicaSet> _sides = [];
    private readonly int _factor;
    private readonly int _localFactor;

    /// <param name="localDatacenter">The data centre of the node that keeps this value.</param>
    /// <param name="strategy">How many copies there should be; null: as many as there are.</param>
    /// <param name="group">The group that they agree in; null: they are leaderless.</param>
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

    /// <param name="sides">Those that keep the range now, and those that will.</param>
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
                datacenter => Over(_sides.Length == 1 ? present.CountIn(datacenter) : CountIn(datacenter), side => side.CountIn(datacenter), side => side.MajorityByDatacenter!.GetValueOrDefault(datacenter)),
                StringComparer.Ordinal);
    }

    public static ReplicaSet Empty { get; } = new([], [], "");

    public ImmutableArray<NodeId> Nodes { get; }

    /// <summary>The data centre of each of <see cref="Nodes"/>, by the same index.</summary>
    public ImmutableArray<string> Datacenters { get; }

    /// <summary>How many of these replicas are in each data centre. Can be fewer than the keyspace's replication factor, where nodes are too few.</summary>
    public ImmutableSortedDictionary<string, int> CountByDatacenter { get; }

    /// <summary>Indexes into <see cref="Nodes"/> of those in this node's own data centre that answer, in placement order.</summary>
    public ImmutableArray<int> LocalIndexes { get; }

    public int Count => Nodes.Length;

    /// <summary>So many of <see cref="Nodes"/>, from the first on, have all that they should. The others are told of writes, and nobody waits for them.</summary>
    public int Answering { get; }

    /// <summary>So many of <see cref="Nodes"/>, from the first on, keep the range now; the others are to come.</summary>
    public int Present { get; }

    /// <summary>The group that these replicas are, by whichever of them a range is owned.</summary>
    public GroupId Group { get; }

    /// <summary>So many that any two such sets meet, and any such set of the replicas before and after the range moves.</summary>
    public int Majority { get; }

    /// <summary>The same of those in this node's own data centre.</summary>
    public int LocalMajority { get; }

    /// <summary>How many must answer in each data centre for EACH_QUORUM; null under SimpleStrategy, which knows none.</summary>
    public ImmutableSortedDictionary<string, int>? MajorityByDatacenter { get; }

    /// <summary>The replicas of a range that moves.</summary>
    /// <param name="present">Who keeps it now.</param>
    /// <param name="toCome">Who will.</param>
    /// <param name="answerTogether">False: those that are to come are only told of writes.</param>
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

    /// <summary>How many must answer, of all or of those in this node's data centre.</summary>
    /// <remarks>It goes by the number of copies that this set was chosen by. A statement may have been compiled by another, since altered.</remarks>
    public int Required(ReplicaRequirement requirement) =>
        _sides.IsEmpty ? requirement.In(requirement.Scope == RequirementScope.LocalDatacenter ? _localFactor : _factor) : RequiredOfSides(requirement);

    /// <summary>The node's index in <see cref="Nodes"/>, or -1: not a replica. Sets are small, so a walk is faster than a table.</summary>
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

    /// <summary>A method of its own, because its closure would be allocated at every call of <see cref="Required"/>.</summary>
    private int RequiredOfSides(ReplicaRequirement requirement) => requirement.Scope == RequirementScope.LocalDatacenter
        ? Over(LocalIndexes.Length, static side => side.LocalIndexes.Length, side => side.Required(requirement))
        : Over(Answering, static side => side.Count, side => side.Required(requirement));

    private int CountIn(string datacenter) => CountByDatacenter.GetValueOrDefault(datacenter);

    /// <summary>So many of all that as many of each side are among them as that side needs, whoever they are.</summary>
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
