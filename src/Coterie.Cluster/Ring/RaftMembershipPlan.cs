using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Ring;

/// <summary>
/// Plans Raft group membership for leader-based keyspaces: replaces leaving and overloaded nodes, and adds or removes members when the
/// replication factor changes. Does no I/O.
/// </summary>
/// <remarks>A replacement is in the same data centre. An unused machine is preferred, then an unused rack, then the lowest load.</remarks>
public sealed class RaftMembershipPlan
{
    /// <summary>The maximum number of groups that get a new member at once. It is limited because each new member copies the group's rows.</summary>
    private const int MovesMax = 8;

    /// <summary>The target size of a split group's parts, as a fraction of the mean node load. A group under twice this size is not split.</summary>
    private const double PartOfShare = 0.05;

    private const int PartsMax = 64;

    private readonly ClusterMetadata _metadata;
    private readonly LeaderLayout _layout;
    private readonly ImmutableSortedDictionary<GroupId, double> _weights;
    private readonly SortedDictionary<NodeId, double> _loads = [];
    private readonly SortedDictionary<GroupId, RaftRoster> _groups;
    private readonly List<MemberMove> _moves = [];

    private RaftMembershipPlan(ClusterMetadata metadata, LeaderLayout layout, Func<NodeId, bool> isAlive)
    {
        _metadata = metadata;
        _layout = layout;
        _weights = layout.Weights();
        _groups = new SortedDictionary<GroupId, RaftRoster>(layout.Groups.Where(one => _weights.ContainsKey(one.Key)).ToDictionary());
        foreach (var node in metadata.Nodes.Values.Where(node => !node.Tokens.IsEmpty && !metadata.Ring.Leaving.Contains(node.Id) && isAlive(node.Id)))
        {
            _loads[node.Id] = 0;
        }

        foreach (var (group, roster) in _groups)
        {
            foreach (var node in roster.In(roster.Wanted).Where(_loads.ContainsKey))
            {
                _loads[node] += _weights[group];
            }
        }
    }

    /// <summary>The next membership change; null if all groups are in place or already moving.</summary>
    /// <param name="isAlive">Dead nodes are not added to groups.</param>
    public static MembershipChange? Next(ClusterMetadata metadata, Func<NodeId, bool> isAlive)
    {
        if (metadata.Ring.Leaders is not { } layout)
        {
            return null;
        }

        var plan = new RaftMembershipPlan(metadata, layout.Lasting(metadata), isAlive);
        plan.ReplaceLeaving();
        var division = plan._moves.Count == 0 ? plan.Resize() : null;
        if (division is null && plan._moves.Count == 0 && layout.Groups.Values.All(static roster => roster.IsAtRest))
        {
            plan.Spread();
            division = plan._moves.Count == 0 ? plan.Division() : null;
            if (division is null)
            {
                plan.Balance();
            }
        }

        return plan._moves.Count == 0 ? division : new MoveRaftMembers([.. plan._moves]);
    }

    /// <summary>
    /// Adjusts groups to the requested replication factor, as far as nodes are available. A group shared by keyspaces with different
    /// factors is split first.
    /// </summary>
    private DivideGroup? Resize()
    {
        foreach (var (group, roster) in _layout.Groups.Where(one => one.Value.IsAtRest && !_layout.IsDividing(one.Key)))
        {
            // A keyspace without tables needs no members, but it still keeps a group that it shares from being resized.
            var keyspaces = _metadata.Ring.Leaders!.KeyspacesOf([group]).Select(name => _metadata.Stored[name]).ToList();
            var lacking = keyspaces.Find(keyspace => _layout.Keyspaces.ContainsKey(keyspace.Name) && Missing(keyspace, roster).Count > 0);
            if (lacking is null || _moves.Count >= MovesMax)
            {
                continue;
            }

            if (keyspaces.Exists(keyspace => keyspace.RequestedReplication != lacking.RequestedReplication))
            {
                return _moves.Count == 0 ? new DivideGroup(group, [], lacking.Name) : null;
            }

            foreach (var (place, change) in Missing(lacking, roster))
            {
                for (var left = change; left > 0 && Newcomer(group, place) is { } node; left--)
                {
                    Move(group, null, node);
                }

                for (var left = change; left < 0; left++)
                {
                    Move(group, MostDispensable(group, place), null);
                }
            }
        }

        return null;
    }

    private List<(CopyPlace Place, int Lacking)> Missing(KeyspaceSchema keyspace, RaftRoster roster) => GroupCopies.Missing(_metadata, keyspace.RequestedReplication, roster.In(roster.Present));

    private NodeId? Newcomer(GroupId group, CopyPlace place)
    {
        var roster = _groups[group];
        return _loads.Keys.Except(roster.In(roster.Wanted)).Where(node => place.Has(_metadata.Nodes[node]))
            .OrderBy(node => MatesOf(roster, node, node)).ThenBy(node => _loads[node]).ThenBy(static node => node).Select(static node => (NodeId?)node).FirstOrDefault();
    }

    /// <summary>Picks the member to remove: a leaving or dead one, else the one that shares a machine or rack with most, else the most loaded.</summary>
    private NodeId MostDispensable(GroupId group, CopyPlace place)
    {
        var roster = _groups[group];
        return roster.In(roster.Wanted).Where(node => place.Has(_metadata.Nodes[node]))
            .OrderBy(_loads.ContainsKey).ThenByDescending(node => MatesOf(roster, node, node)).ThenByDescending(node => _loads.GetValueOrDefault(node)).ThenBy(static node => node).First();
    }

    /// <summary>Plans a split of the largest group if node loads are uneven and moving that group whole could not balance them.</summary>
    private DivideGroup? Division()
    {
        if (_loads.Count == 0 || _groups.Count == 0)
        {
            return null;
        }

        var mean = _loads.Values.Average();
        var (group, roster) = _groups.MaxBy(one => _weights[one.Key]);
        var parts = (int)Math.Min(PartsMax, _weights[group] / (PartOfShare * mean));
        return parts > 1 && _loads.Values.Max() - _loads.Values.Min() > 2 * PartOfShare * mean && roster.In(roster.Present).All(_loads.ContainsKey)
            ? new DivideGroup(group, [.. Enumerable.Range(1, parts - 1).Select(part => EndOf(group, _weights[group] * part / parts)).Distinct()])
            : null;
    }

    /// <summary>The token up to which the group's ranges add up to the given weight.</summary>
    private Token EndOf(GroupId group, double weight)
    {
        var (low, high) = (Token.Minimum.Value, long.MaxValue);
        while (high - low is > 1 or < 0)
        {
            var middle = low + (long)(((ulong)high - (ulong)low) / 2);
            (low, high) = KeptUpTo(group, middle) < weight ? (middle, high) : (low, middle);
        }

        return new Token(high);
    }

    private double KeptUpTo(GroupId group, long token)
    {
        var kept = 0.0;
        foreach (var spans in _layout.Keyspaces.Values)
        {
            var start = Token.Minimum.Value;
            foreach (var span in spans)
            {
                kept += span.Group == group && start < token ? ((double)Math.Min(span.End.Value, token) - start) / Math.ScaleB(1, 64) : 0;
                start = span.End.Value;
            }
        }

        return kept;
    }

    /// <summary>
    /// Replaces leaving nodes, including in groups that they were still joining. A moving group with a copy to spare gives up one that has
    /// no successor: the move may be waiting for that node, and <see cref="Resize"/> waits for the move.
    /// </summary>
    private void ReplaceLeaving()
    {
        foreach (var (group, roster) in _layout.Groups.Where(one => one.Value.HasBegun && _weights.ContainsKey(one.Key)))
        {
            foreach (var node in roster.In(roster.Wanted).Where(_metadata.Ring.Leaving.Contains))
            {
                if (_moves.Count >= MovesMax)
                {
                    return;
                }

                var move = new MemberMove(group, node, SuccessorOf(group, node));
                if ((move.To is not null || roster.IsMoving) && GroupCopies.Allow(_metadata, move, _groups[group]))
                {
                    Move(group, node, move.To);
                }
            }
        }
    }

    /// <summary>Moves a member of each group that has several on one machine, if another machine has become free.</summary>
    private void Spread()
    {
        foreach (var (id, roster) in _groups.ToList())
        {
            var moves =
                from member in roster.In(roster.Present).Where(_loads.ContainsKey)
                let mates = MatesOf(roster, member, member).OnMachine
                where mates > 0
                let successor = SuccessorOf(id, member)
                where successor is { } free && MatesOf(roster, member, free).OnMachine < mates
                select new MemberMove(id, member, successor);
            if (_moves.Count < MovesMax && moves.ToList() is [var move, ..])
            {
                Move(id, move.From, move.To);
            }
        }
    }

    /// <summary>Moves groups from the most loaded nodes to the least loaded, as long as that improves the balance.</summary>
    private void Balance()
    {
        while (_moves.Count < MovesMax && BestMove() is { } move)
        {
            Move(move.Group, move.From, move.To);
        }
    }

    private MemberMove? BestMove()
    {
        (double Gain, MemberMove Move)? best = null;
        foreach (var (group, roster) in _groups.Where(static one => !one.Value.IsMoving))
        {
            var weight = _weights[group];
            foreach (var from in roster.In(roster.Present).Where(_loads.ContainsKey))
            {
                // The gain is half the reduction in the sum of squared loads.
                if (SuccessorOf(group, from) is { } to && MatesOf(roster, from, to).CompareTo(MatesOf(roster, from, from)) <= 0
                    && weight * (_loads[from] - _loads[to] - weight) is var gain && gain > 1e-9 && (best is null || gain > best.Value.Gain))
                {
                    best = (gain, new MemberMove(group, from, to));
                }
            }
        }

        return best?.Move;
    }

    private void Move(GroupId group, NodeId? from, NodeId? to)
    {
        if (_groups[group].Replace(from, to) is not { } roster)
        {
            return;
        }

        _groups[group] = roster;
        _moves.Add(new MemberMove(group, from, to));
        if (to is { } coming)
        {
            _loads[coming] += _weights[group];
        }

        if (from is { } leaving && _loads.ContainsKey(leaving))
        {
            _loads[leaving] -= _weights[group];
        }
    }

    private NodeId? SuccessorOf(GroupId group, NodeId node)
    {
        var roster = _groups[group];
        var datacenter = _metadata.Nodes[node].Datacenter;
        var mayLeaveDatacenter = new Lazy<bool>(() => !KeepsToDatacenters(group));
        var candidates =
            from other in _loads.Keys.Except(roster.In(roster.Wanted))
            let isFar = _metadata.Nodes[other].Datacenter != datacenter
            where !isFar || mayLeaveDatacenter.Value
            let mates = MatesOf(roster, node, other)
            orderby mates.OnMachine, isFar, mates.InRack, _loads[other], other
            select (NodeId?)other;
        return candidates.FirstOrDefault();
    }

    private bool KeepsToDatacenters(GroupId group) => _layout.KeyspacesOf([group]).Any(name =>
        _metadata.Stored[name] is { Replication: NetworkTopologyStrategy } or { RequestedReplication: NetworkTopologyStrategy });

    /// <summary>How many group members would share a machine with the node if it replaced the given member, and how many a rack.</summary>
    private (int OnMachine, int InRack) MatesOf(RaftRoster roster, NodeId replaced, NodeId node)
    {
        var own = _metadata.Nodes[node];
        var others = roster.In(roster.Wanted).Where(other => other != replaced && other != node).Select(other => _metadata.Nodes[other]).ToList();
        return (others.Count(other => other.Machine == own.Machine), others.Count(other => (other.Datacenter, other.Rack) == (own.Datacenter, own.Rack)));
    }
}
