using System.Collections.Immutable;

namespace Coterie.Cluster.Ring.Moves;

/// <summary>Tracks how long each member has been unreachable. A flapping member counts as absent since its first failure.</summary>
/// <param name="steadyAfter">How long a member must stay alive before its absence is forgotten.</param>
internal sealed class Absences(TimeProvider time, TimeSpan steadyAfter)
{
    private readonly Dictionary<NodeId, (long Since, long? BackSince)> _members = [];

    /// <summary>Samples the members' liveness. Must be called frequently.</summary>
    public void Update(IEnumerable<NodeId> members, Func<NodeId, bool> isAlive)
    {
        var now = time.GetTimestamp();
        var known = members.ToHashSet();
        foreach (var member in known)
        {
            if (!isAlive(member))
            {
                _members[member] = (_members.TryGetValue(member, out var absence) ? absence.Since : now, null);
            }
            else if (_members.TryGetValue(member, out var past))
            {
                _members[member] = past with { BackSince = past.BackSince ?? now };
            }
        }

        foreach (var (member, absence) in _members.ToList())
        {
            if (!known.Contains(member) || (absence.BackSince is { } back && time.GetElapsedTime(back, now) >= steadyAfter))
            {
                _members.Remove(member);
            }
        }
    }

    /// <summary>The members that are unreachable and have been absent for at least the given time.</summary>
    public ImmutableSortedSet<NodeId> For(TimeSpan least) =>
        [.. _members.Where(pair => pair.Value.BackSince is null && time.GetElapsedTime(pair.Value.Since) >= least).Select(static pair => pair.Key)];
}
