using Coterie.Model.Feeds;
using static Coterie.Model.Metadata.ChangeOutcome;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Applies <see cref="RestartGroups"/>. Pure and total.</summary>
internal static class RestartTransition
{
    /// <param name="metadata">The metadata, already advanced to the change's epoch.</param>
    public static ChangeOutcome Apply(ClusterMetadata metadata, RestartGroups restart)
    {
        if (restart.Surveyed.Next != metadata.Epoch)
        {
            return Refused(metadata, "The metadata has changed since the members were asked for their state");
        }

        var next = restart.Stores.Aggregate(metadata, Fence);
        var layout = metadata.Ring.Leaders ?? LeaderLayout.Of(metadata);
        foreach (var source in restart.Sources)
        {
            if (!layout.Groups.TryGetValue(source.Group, out var roster) || !metadata.Nodes.ContainsKey(source.Node)
                || Restarted(metadata, roster, source, restart) is not { } restarted)
            {
                return Refused(metadata, $"Group {source.Group} cannot restart from {source.Node}");
            }

            layout = layout with { Groups = layout.Groups.SetItem(source.Group, restarted) };
            next = next with { Ring = next.Ring with { Leaders = layout, LeastPlaced = metadata.Epoch } };
        }

        return Done(layout.KeyspacesOf(restart.Sources.Select(static source => source.Group)).Aggregate(next, FeedTransition.AfterLoss));
    }

    private static ClusterMetadata Fence(ClusterMetadata metadata, (NodeId Node, Epoch Since) store) =>
        metadata.Nodes.TryGetValue(store.Node, out var node) && node.ReplacedAt < store.Since
            ? metadata with { Nodes = metadata.Nodes.SetItem(node.Id, node with { ReplacedAt = store.Since }) }
            : metadata;

    private static RaftRoster? Restarted(ClusterMetadata metadata, RaftRoster roster, GroupSource source, RestartGroups restart)
    {
        // A group that was split off, but that no member has created yet, still has its rows in the parent group's copy. It stays tied to
        // the parent, whose log will create it.
        var isInParent = !roster.HasBegun && !source.HasCopy && restart.Sources.Any(other => other.Group == roster.Parent?.Group);
        return isInParent
            ? RaftRoster.Of([source.Node]) with { Parent = roster.Parent }
            : roster.RestartedFrom(source, roster.In(roster.Wanted).Except([source.Node, .. metadata.Ring.Gone]), metadata.Epoch);
    }
}
