using Coterie.Model.Consistency;

namespace Coterie.Quorum;

/// <summary>
/// The quorum system of a consistency level for a coordinator in one data centre, in the sense of Gifford (1979) and of Garcia-Molina and
/// Barbara (1985). Every level requires a count from each of some disjoint groups: all replicas, one data centre, or each data centre. This
/// makes all results exact without listing the replica sets.
/// </summary>
public sealed class RequestQuorum
{
    /// <param name="datacenter">The coordinator's data centre. Only the local levels depend on it.</param>
    /// <exception cref="ArgumentException">The requirement is for more replicas than exist, or for fewer than one.</exception>
    public RequestQuorum(ReplicaLayout layout, ReplicaRequirement requirement, int datacenter = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(datacenter);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(datacenter, layout.Datacenters.Count);
        Layout = layout;
        Requirement = requirement;
        Datacenter = datacenter;
        var here = layout.In(datacenter);
        Parts = requirement switch
        {
            { HintSuffices: true } => [],
            { Scope: RequirementScope.LocalDatacenter } => [new QuorumPart(here, requirement.Count, datacenter)],
            { Scope: RequirementScope.EachDatacenter } =>
                [.. layout.Datacenters.Select((each, index) => new QuorumPart(layout.In(index), ReplicaCounts.Majority(each.Replicas), index))],
            _ => [new QuorumPart(layout.All, requirement.Count, null)],
        };
        foreach (var part in Parts)
        {
            if (part.Count < 1 || part.Count > part.Group.Count)
            {
                throw new ArgumentException($"{part.Count} of {part.Group.Count} replicas is not possible", nameof(requirement));
            }
        }
    }

    public ReplicaLayout Layout { get; }

    public ReplicaRequirement Requirement { get; }

    public int Datacenter { get; }

    /// <summary>The per-group requirements, all of which must be met; empty for ANY, which a hint satisfies.</summary>
    public IReadOnlyList<QuorumPart> Parts { get; }

    /// <summary>Whether the quorum only needs a number of replicas, regardless of their data centres.</summary>
    public bool IsFree => Parts is [{ Datacenter: null }];

    /// <summary>The minimum number of replies to a successful request.</summary>
    public int Size => Parts.Sum(static part => part.Count);

    /// <summary>The minimal replica sets that satisfy the quorum.</summary>
    public NodeSetFamily Enough => new([Parts]);

    /// <summary>The minimal replica sets whose failure makes the quorum unreachable. None for ANY.</summary>
    public NodeSetFamily Blocking =>
        new([.. Parts.Select(static IReadOnlyList<QuorumPart> (part) => [part with { Count = part.Group.Count - part.Count + 1 }])]);

    public bool IsMetBy(NodeSet alive) => Parts.All(part => part.Group.And(alive).Count >= part.Count);

    /// <summary>
    /// The probability that too few replicas are up. Nodes are assumed to fail independently; the outage of a whole data centre is not
    /// modelled.
    /// </summary>
    /// <param name="nodeUp">The probability that one replica is up.</param>
    public double Unavailability(double nodeUp)
    {
        var down = 0.0;
        foreach (var part in Parts)
        {
            // Equals 1 - (1 - a)(1 - b), but avoids rounding near 1.
            down += Binomial.FewerThan(part.Count, part.Group.Count, nodeUp) * (1 - down);
        }

        return down;
    }

    /// <summary>Returns two replica sets that satisfy this quorum and the other with the smallest possible overlap.</summary>
    public (NodeSet Own, NodeSet Other) WorstMeeting(RequestQuorum other)
    {
        // First pick the replicas of the quorum that is restricted by data centre, so that the unrestricted quorum can avoid them as far as possible.
        // Replicas within a group are interchangeable, so it does not matter which ones are picked first.
        if (IsFree)
        {
            var bound = other.Choose(static (group, count) => group.Highest(count));
            return (Avoid(bound, static (group, count) => group.Lowest(count)), bound);
        }

        var own = Choose(static (group, count) => group.Lowest(count));
        return (own, other.Avoid(own, static (group, count) => group.Highest(count)));
    }

    /// <summary>The minimum overlap between any set that satisfies this quorum and any that satisfies the other.</summary>
    public int SureToMeet(RequestQuorum other)
    {
        var (own, others) = WorstMeeting(other);
        return own.And(others).Count;
    }

    /// <summary>Builds a minimal satisfying set, taking replicas from the preferred sets in order, then from the rest.</summary>
    public NodeSet Prefer(params ReadOnlySpan<NodeSet> preferred)
    {
        var chosen = NodeSet.Empty;
        foreach (var part in Parts)
        {
            var own = NodeSet.Empty;
            foreach (var set in preferred)
            {
                own = own.Or(part.Group.And(set).Except(own).Lowest(part.Count - own.Count));
            }

            chosen = chosen.Or(own).Or(part.Group.Except(own).Lowest(part.Count - own.Count));
        }

        return chosen;
    }

    private NodeSet Choose(Func<NodeSet, int, NodeSet> choose) =>
        Parts.Aggregate(NodeSet.Empty, (set, part) => set.Or(choose(part.Group, part.Count)));

    private NodeSet Avoid(NodeSet avoided, Func<NodeSet, int, NodeSet> choose) => Choose((group, count) =>
    {
        var outside = choose(group.Except(avoided), count);
        return outside.Or(choose(group.And(avoided), count - outside.Count));
    });
}
