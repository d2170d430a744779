using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.Quorums;

/// <summary>Counts replies against a consistency level. A slot is a replica's index in the replica set. Pure and reusable.</summary>
/// <remarks>
/// A requirement has one group of replicas with a required count; EACH_QUORUM has one group per data centre. LOCAL levels exclude remote
/// replicas. Under SimpleStrategy, which ignores data centres, EACH_QUORUM is QUORUM, as in Cassandra. A moving range needs more replies
/// (<see cref="ReplicaSet"/>).
/// Invariant, for each group: acknowledged ≤ possible ≤ alive, and alive − failed ≥ possible.
/// </remarks>
internal sealed class ResponseTally
{
    private const int Nowhere = -1;

    private readonly List<int> _groupOf = [];
    private readonly List<Group> _groups = [];
    private readonly List<NodeId> _failed = [];
    private ReplicaSet _replicas = ReplicaSet.Empty;

    /// <summary>The total number of acknowledgements required.</summary>
    public int Required { get; private set; }

    /// <summary>The number of failures among the replicas that count, including refusals for overload.</summary>
    public int Failed { get; private set; }

    public int Overloaded { get; private set; }

    /// <summary>Builds the request's outcome. For a Failure, it lists the replicas that failed.</summary>
    public RequestOutcome Outcome(RequestResult result, bool dataPresent) =>
        new(result, Required, Answered, Failed, dataPresent) { FailedReplicas = result == RequestResult.Failure ? _failed.ToArray() : null };

    /// <summary>The number of acknowledgements, capped at each group's requirement: a data centre's surplus does not count.</summary>
    public int Answered
    {
        get
        {
            var answered = 0;
            foreach (var group in _groups)
            {
                answered += Math.Min(group.Acknowledged, group.Required);
            }

            return answered;
        }
    }

    public bool IsMet
    {
        get
        {
            foreach (var group in _groups)
            {
                if (group.Acknowledged < group.Required)
                {
                    return false;
                }
            }

            return true;
        }
    }

    /// <summary>Whether enough replicas can still acknowledge to meet the consistency level.</summary>
    public bool CanBeMet
    {
        get
        {
            foreach (var group in _groups)
            {
                if (group.Possible < group.Required)
                {
                    return false;
                }
            }

            return true;
        }
    }

    /// <summary>Whether explicit failures alone make the requirement impossible to meet.</summary>
    public bool FailuresForbid
    {
        get
        {
            foreach (var group in _groups)
            {
                if (group.Failed > 0 && group.Alive - group.Failed < group.Required)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <param name="alive">Whether each replica is alive, by slot.</param>
    public void Begin(ReplicaSet replicas, ReplicaRequirement requirement, ReadOnlySpan<bool> alive)
    {
        _groups.Clear();
        _groupOf.Clear();
        _failed.Clear();
        _replicas = replicas;
        Failed = Overloaded = 0;
        if (requirement.Scope == RequirementScope.EachDatacenter && replicas.MajorityByDatacenter is { } majorities)
        {
            BeginEach(replicas, majorities);
        }
        else
        {
            BeginOne(replicas, requirement);
        }

        Required = 0;
        foreach (var group in _groups)
        {
            Required += group.Required;
        }

        for (var slot = 0; slot < alive.Length; slot++)
        {
            if (alive[slot] && Counts(slot))
            {
                ref var group = ref GroupOf(slot);
                group.Alive++;
                group.Possible++;
            }
        }
    }

    public bool Counts(int slot) => _groupOf[slot] != Nowhere;

    /// <summary>Whether too few replicas are alive. If so, outputs the required and live counts of the group that falls short.</summary>
    public bool IsUnavailable(out int required, out int alive)
    {
        foreach (var group in _groups)
        {
            if (group.Alive < group.Required)
            {
                required = group.Required;
                alive = group.Alive;
                return true;
            }
        }

        required = alive = 0;
        return false;
    }

    /// <summary>Begins a count only to see whether a request could succeed now. Returns its outcome if not, and otherwise null.</summary>
    public RequestOutcome? Unavailability(ReplicaSet replicas, ReplicaRequirement requirement, Func<NodeId, bool> isAlive)
    {
        Begin(replicas, requirement, [.. replicas.Nodes.Select(isAlive)]);
        return IsUnavailable(out var required, out var alive)
            ? new(RequestResult.Unavailable, required, alive, 0, DataPresent: false)
            : null;
    }

    /// <summary>Selects the replica if its group has fewer selected replicas than required; <paramref name="chosen"/> counts them per group.</summary>
    public bool TrySelect(int slot, Span<int> chosen)
    {
        var group = _groupOf[slot];
        if (group == Nowhere || chosen[group] >= _groups[group].Required)
        {
            return false;
        }

        chosen[group]++;
        return true;
    }

    /// <summary>Whether this replica's group still needs an acknowledgement.</summary>
    public bool Needs(int slot) => Counts(slot) && GroupOf(slot).Acknowledged < GroupOf(slot).Required;

    /// <summary>Whether the two replicas count toward the same group, so that one can replace the other.</summary>
    public bool SameGroup(int slot, int other) => _groupOf[slot] == _groupOf[other];

    public int GroupCount => _groups.Count;

    public void Acknowledge(int slot)
    {
        if (Counts(slot))
        {
            GroupOf(slot).Acknowledged++;
        }
    }

    /// <summary>Records that the replica replied with a failure.</summary>
    public void Fail(int slot, bool overloaded)
    {
        if (Counts(slot))
        {
            ref var group = ref GroupOf(slot);
            group.Failed++;
            group.Possible--;
            Failed++;
            _failed.Add(_replicas.Nodes[slot]);
            Overloaded += overloaded ? 1 : 0;
        }
    }

    /// <summary>Records that the replica will never reply.</summary>
    public void Lose(int slot)
    {
        if (Counts(slot))
        {
            GroupOf(slot).Possible--;
        }
    }

    private void BeginOne(ReplicaSet replicas, ReplicaRequirement requirement)
    {
        var local = requirement.Scope == RequirementScope.LocalDatacenter;
        _groups.Add(new Group { Required = replicas.Required(requirement) });
        for (var slot = 0; slot < replicas.Count; slot++)
        {
            _groupOf.Add(slot < replicas.Answering && (!local || replicas.LocalIndexes.Contains(slot)) ? 0 : Nowhere);
        }
    }

    private void BeginEach(ReplicaSet replicas, ImmutableSortedDictionary<string, int> majorities)
    {
        for (var slot = 0; slot < replicas.Count; slot++)
        {
            _groupOf.Add(Nowhere);
        }

        foreach (var (datacenter, majority) in majorities)
        {
            for (var slot = 0; slot < replicas.Answering; slot++)
            {
                if (string.Equals(replicas.Datacenters[slot], datacenter, StringComparison.Ordinal))
                {
                    _groupOf[slot] = _groups.Count;
                }
            }

            _groups.Add(new Group { Required = majority });
        }
    }

    private ref Group GroupOf(int slot) => ref CollectionsMarshal.AsSpan(_groups)[_groupOf[slot]];

    private struct Group
    {
        public int Required;
        public int Alive;
        public int Possible;
        public int Acknowledged;
        public int Failed;
    }
}
