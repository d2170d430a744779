using System.Globalization;
using System.Text.RegularExpressions;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Host.Admin;

/// <summary>The changes that reduce a series of members, such as db-0.example, db-1.example and so on, to its first ones.</summary>
/// <param name="Refusal">Why the series cannot shrink. If it is not null, there are no changes.</param>
internal sealed partial record ShrinkPlan(IReadOnlyList<MembershipChange> Changes, string? Refusal = null)
{
    /// <param name="member">Any member of the series.</param>
    /// <param name="count">The lowest number that leaves. Members below it stay, even if they have begun to leave.</param>
    public static ShrinkPlan Of(ClusterMetadata metadata, NodeInfo member, int count, Func<NodeId, bool> isAlive)
    {
        if (Numbered(member) is not { Series: var series })
        {
            return new([], $"{member.Label} has no numbered name such as db-0: use 'coterie leave' at each node that is to go");
        }

        var members = metadata.Nodes.Values
            .Where(node => Numbered(node)?.Series == series && !metadata.Ring.Gone.Contains(node.Id))
            .OrderByDescending(static node => Numbered(node)?.Number)
            .ToList();
        var surplus = members.FindAll(node => Numbered(node)?.Number >= count);
        var kept = members.Except(surplus).Where(node => metadata.Ring.Leaving.Contains(node.Id));
        MembershipChange[] changes =
        [
            .. kept.Select(static node => new KeepNode(node.Id)),
            .. surplus.Select(node => new RemoveNode(node.Id, IsGone: IsFailedJoin(node))),
        ];
        foreach (var change in changes)
        {
            var outcome = MetadataTransition.Apply(metadata, change);
            if (outcome.Refusal != ChangeRefusal.None)
            {
                return new([], outcome.Message);
            }

            metadata = outcome.Metadata;
        }

        var down = members.Where(node => !node.Tokens.IsEmpty && !isAlive(node.Id)).Select(static node => node.Label).ToList();
        return down.Count > 0 && surplus.Exists(static node => !node.Tokens.IsEmpty)
            ? new([], $"Data cannot be handed over while nodes are down. Start or remove {string.Join(" and ", down)}")
            : new(changes);

        // Whether a node is down and has never finished joining. It is removed at once: it has nothing to hand over, and could never
        // complete a leave.
        bool IsFailedJoin(NodeInfo node) => node.Tokens.IsEmpty && !metadata.Ring.Leaving.Contains(node.Id) && !isAlive(node.Id);
    }

    private static (string Series, int Number)? Numbered(NodeInfo node) =>
        NumberedHost().Match(node.Name?.Host ?? "") is { Success: true, Groups: var parts }
            ? ($"{parts["prefix"]}*{parts["domain"]}", int.Parse(parts["number"].ValueSpan, CultureInfo.InvariantCulture))
            : null;

    [GeneratedRegex(@"^(?<prefix>[^.]+)-(?<number>[0-9]{1,9})(?<domain>\..*)?$")]
    private static partial Regex NumberedHost();
}
