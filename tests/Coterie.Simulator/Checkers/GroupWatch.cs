using Coterie.Model.Ids;
using Coterie.Raft;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Checkers;

/// <summary>The state that one member of a Raft group reports.</summary>
public readonly record struct GroupView(GroupId Group, RaftRole Role, long Term, long Committed, long Applied)
{
    /// <summary>The member id. A node that leaves a group and rejoins it gets a new id and starts with empty state.</summary>
    public int MemberId { get; init; }
}

/// <summary>
/// Samples the Raft members on all nodes and records the first safety violation: two leaders in one term, a term or commit index that
/// decreases within one process, or an applied entry that is not committed.
/// </summary>
public sealed class GroupWatch
{
    /// <summary>The probe of comparisons that have found a difference between a group's members.</summary>
    public const string MembersDiffer = "Raft members found different";

    private readonly Dictionary<(GroupId Group, long Term), string> _leaders = [];
    private readonly Dictionary<(string Node, GroupId Group), (object Process, GroupView View)> _last = [];

    /// <summary>The first violation, or null if there is none.</summary>
    public string? Wrong { get; private set; }

    /// <summary>The number of terms in which a leader was observed.</summary>
    public int Leaders => _leaders.Count;

    public void Observe(SimulatedNode node)
    {
        if (node.Node is { } running && node.Machine.Process is { } process)
        {
            foreach (var status in running.Groups)
            {
                Observe(node.Machine.Name, process, new GroupView(status.Group.Id, status.Role, status.Term, status.Committed, status.Applied) { MemberId = status.Group.Roster.MemberIdOf(running.Id) });
            }
        }
    }

    /// <param name="process">Identifies the process. Indexes may decrease only across a restart.</param>
    public void Observe(string node, object process, GroupView now)
    {
        if (now.Role == RaftRole.Leader && !_leaders.TryAdd((now.Group, now.Term), node) && _leaders[(now.Group, now.Term)] is var other && other != node)
        {
            Wrong ??= $"group {now.Group} had two leaders in term {now.Term}, {other} and {node}";
        }

        if (now.Applied > now.Committed)
        {
            Wrong ??= $"{node} applied {now.Applied} of group {now.Group}, of which {now.Committed} is committed";
        }

        var key = (node, now.Group);
        if (_last.TryGetValue(key, out var last) && ReferenceEquals(last.Process, process))
        {
            Compare(node, last.View, now);
        }

        _last[key] = (process, now);
    }

    private void Compare(string node, GroupView before, GroupView now)
    {
        if (now.MemberId == before.MemberId && (now.Committed < before.Committed || now.Applied < before.Applied || now.Term < before.Term))
        {
            Wrong ??= $"{node} went back in group {now.Group}: from {before} to {now}";
        }
    }
}
