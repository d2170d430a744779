using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Replica.RaftGroups;

namespace Coterie.Replica.Recovery;

/// <summary>Finds the Raft groups that can never elect a leader again, and the best copy of each. Pure.</summary>
/// <param name="reports">The remaining members' reports. Any other member's copies count as lost.</param>
internal sealed class LostGroups(ClusterMetadata metadata, LeaderLayout layout, IReadOnlyDictionary<NodeId, StoreReport> reports)
{
    /// <summary>How far a restart raises the term: beyond any that the lost members can have reached on their own.</summary>
    public const long TermsAhead = 1_000_000;

    private readonly ILookup<GroupId, (NodeId Node, GroupCopy Copy)> _copies = reports
        .SelectMany(static report => report.Value.Copies.Select(copy => (Node: report.Key, Copy: copy)))
        .ToLookup(static member => member.Copy.Group);

    public IEnumerable<GroupSource> Sources() => reports.Count == 0 ? [] : layout.Weights().Keys.Where(IsLost).Select(SourceOf);

    private List<(NodeId Node, GroupCopy Copy)> MembersOf(GroupId group) =>
        [.. _copies[group].Where(member => layout.Groups[group].Has(member.Node))];

    private bool IsLost(GroupId group)
    {
        var (roster, members) = (layout.Groups[group], MembersOf(group));
        if (roster.Restart is { } restart && roster.Nodes[restart.MemberId] is var source
            && reports.GetValueOrDefault(source)?.Incarnation == restart.Incarnation && !members.Exists(member => member.Node == source))
        {
            // An earlier restart without a copy is under way, and its source node is about to join the group.
            return false;
        }

        // Passive members become active by themselves in a group that has never held an election.
        var isNew = members.TrueForAll(static member => member.Copy.Term == 0);
        var active = members.FindAll(member => isNew || !member.Copy.IsPassive);
        List<NodeId> coming = [];
        if (roster is { HasBegun: false, Parent.Group: var parent } && !IsLost(parent))
        {
            if (members.Count == 0)
            {
                return false;
            }

            // The parent's log will create the group on its other members.
            coming.AddRange(MembersOf(parent).Select(static member => member.Node).Except(members.Select(static member => member.Node)));
        }

        return (coming.Count == 0 && active.TrueForAll(static member => member.Copy.NeedsRows)) || !members.Exists(CouldWin);

        bool CouldWin((NodeId Node, GroupCopy Copy) candidate)
        {
            var voters = active.Where(voter => candidate.Copy.Last.IsUpToDateWith(voter.Copy.Last)).Select(static voter => voter.Node);
            var votes = voters.Concat(coming.Where(roster.Has)).Aggregate(0UL, (mask, node) => mask | (1UL << roster.MemberIdOf(node)));
            return candidate.Copy.Membership.IsMajority(votes);
        }
    }

    private GroupSource SourceOf(GroupId group)
    {
        var (roster, members) = (layout.Groups[group], MembersOf(group));
        var term = members.Select(static member => member.Copy.Term).Append(roster.Restart?.Term ?? 0).Max() + TermsAhead;
        var complete = members.FindAll(static member => member.Copy is { NeedsRows: false, Last.Index: > 0 });
        var node = complete.Count > 0 ? complete.MaxBy(static member => (member.Copy.Last.Term, member.Copy.Last.Index)).Node
            : roster is { HasBegun: false, Parent.Group: var parent } ? SourceOf(parent).Node
            : reports.Keys.MaxBy(id => (roster.Has(id), !metadata.Ring.Leaving.Contains(id), !metadata.Nodes[id].Tokens.IsEmpty));
        return new GroupSource(group, node, reports[node].Incarnation, term, HasCopy: complete.Count > 0);
    }
}
