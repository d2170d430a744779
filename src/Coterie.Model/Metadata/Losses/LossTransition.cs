using System.Collections.Immutable;
using Coterie.Model.Feeds;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Model.Metadata.Losses;

/// <summary>Applies <see cref="ChangeLosses"/>, and keeps the records in step with the other changes. Pure and total.</summary>
internal static class LossTransition
{
    public static ChangeOutcome Apply(ClusterMetadata metadata, ChangeLosses change)
    {
        var next = change.Added.Aggregate(change.Ended.Aggregate(metadata, Without), Add);
        next = Pruned(next);
        return next.Losses.Length > Limits.LossesMax
            ? ChangeOutcome.Refused(metadata, ChangeRefusal.LimitReached, $"The cluster has recorded {Limits.LossesMax} losses already")
            : next.Losses.SequenceEqual(metadata.Losses) ? ChangeOutcome.NothingToDo(metadata)
            : ChangeOutcome.Done(next);
    }

    /// <summary>
    /// Follows any other change. An acceptance ends when one of its nodes loses its copies again. Removing a node for good accepts the
    /// loss, since the operator has confirmed it; replacing a node does not, since that asks for no confirmation.
    /// A table created after a node was removed cannot have lost data with that node.
    /// </summary>
    public static ClusterMetadata Follow(ClusterMetadata before, ClusterMetadata metadata, MetadataChange change)
    {
        if (metadata.FormatLevel < RangeLoss.Since)
        {
            return metadata;
        }

        var gone = metadata.Ring.Gone;
        var next = metadata with
        {
            Losses = metadata.Losses.RemoveAll(loss => loss.Kind == LossKind.Accepted && Voids(change, loss, gone)),
        };
        next = AcceptDropped(before, next);
        if (!gone.IsEmpty && next.Losses.Length < Limits.LossesMax)
        {
            var created = StoredTables(metadata).Where(table => table >= before.NextStorageId);
            next = Add(next, new RangeLoss(LossKind.Accepted, gone, [.. created]));
            next = change switch
            {
                RemoveNode { IsGone: true } removal => Add(next, Removed(next, removal.Node)),
                TakeOver { Gone.IsEmpty: false } => Add(next, new RangeLoss(LossKind.Accepted, gone, [.. StoredTables(metadata)])),
                _ => next,
            };
        }

        return Pruned(next);
    }

    /// <summary>The acceptance of a removal. It includes the nodes that were removed before, but none that is being replaced.</summary>
    private static RangeLoss Removed(ClusterMetadata metadata, NodeId node)
    {
        ImmutableSortedSet<uint> tables = [.. StoredTables(metadata)];
        var earlier = metadata.Ring.Gone.Where(gone => tables.All(table => metadata.HasLoss(LossKind.Accepted, new(table), [gone])));
        return new RangeLoss(LossKind.Accepted, [node, .. earlier], tables);
    }

    private static bool Voids(MetadataChange change, RangeLoss accepted, ImmutableSortedSet<NodeId> gone) => change switch
    {
        LoseVotes loss => accepted.Nodes.Contains(loss.Node),
        AddNode { Replaces: { } replaced } => accepted.Nodes.Contains(replaced),

        // A takeover does not always name the node whose loss it records.
        TakeOver => !gone.IsSupersetOf(accepted.Nodes),
        _ => false,
    };

    private static ClusterMetadata Add(ClusterMetadata metadata, RangeLoss added)
    {
        if (added.Kind == LossKind.Accepted)
        {
            metadata = metadata.Losses.Where(loss => loss.Kind != LossKind.Accepted && added.Nodes.IsSupersetOf(loss.Nodes))
                .Select(loss => loss with { Tables = loss.Tables.Intersect(added.Tables) })
                .Aggregate(metadata, static (before, covered) => Without(WithFeedsBroken(before, covered), covered));
        }

        var same = metadata.Losses.FirstOrDefault(added.DiffersOnlyInTables);
        var losses = same is null
            ? metadata.Losses.Add(added)
            : metadata.Losses.Replace(same, same with { Tables = same.Tables.Union(added.Tables) });
        return metadata with { Losses = losses };
    }

    /// <summary>Dropping a table accepts its recorded loss. It keeps a record, because it lacks rows if it is brought back.</summary>
    private static ClusterMetadata AcceptDropped(ClusterMetadata before, ClusterMetadata after)
    {
        foreach (var loss in after.Losses.Where(static loss => loss.Kind == LossKind.AllCopies))
        {
            var dropped = loss.Tables.Intersect(InUse(before).Except(InUse(after)));
            after = Add(Add(after, new(LossKind.Accepted, loss.Nodes, dropped)), new(LossKind.Quorum, loss.Nodes, dropped));
        }

        return after;

        static IEnumerable<uint> InUse(ClusterMetadata metadata) => metadata.TablesInUse.Select(static table => table.StorageId.Value);
    }

    private static ClusterMetadata Without(ClusterMetadata metadata, RangeLoss part) => metadata with
    {
        Losses =
        [
            .. metadata.Losses.Select(one => one.DiffersOnlyInTables(part) ? one with { Tables = one.Tables.Except(part.Tables) } : one),
        ],
    };

    /// <summary>
    /// Gives a break to the feeds of leaderless tables that continue without their rows, since they would give old numbers again. A Raft
    /// group's feeds get theirs when it restarts.
    /// </summary>
    private static ClusterMetadata WithFeedsBroken(ClusterMetadata metadata, RangeLoss accepted)
    {
        var owners = metadata.TablesInUse
            .Where(table => accepted.Kind == LossKind.AllCopies && accepted.Tables.Contains(table.StorageId.Value))
            .Where(table => !metadata.Keyspaces[table.Keyspace].IsLeaderBased)
            .ToLookup(static table => table.Keyspace, static table => table.OwnerName);
        return owners.Aggregate(metadata, static (before, names) => FeedTransition.AfterLoss(before, names.Key, names.Contains));
    }

    /// <summary>Removes the tables that are not stored any more, and from acceptances the nodes that have left.</summary>
    private static ClusterMetadata Pruned(ClusterMetadata metadata)
    {
        if (metadata.Losses.IsEmpty)
        {
            return metadata;
        }

        var stored = StoredTables(metadata).ToHashSet();
        ImmutableArray<RangeLoss> losses =
        [
            .. from loss in metadata.Losses
               let nodes = loss.Kind == LossKind.Accepted ? loss.Nodes.Intersect(metadata.Nodes.Keys) : loss.Nodes
               let tables = loss.Tables.Intersect(stored)
               where !nodes.IsEmpty && !tables.IsEmpty
               select loss with { Nodes = nodes, Tables = tables },
        ];
        return metadata with { Losses = losses };
    }

    private static IEnumerable<uint> StoredTables(ClusterMetadata metadata) =>
        metadata.StoredTables.Select(static table => table.StorageId.Value);
}
