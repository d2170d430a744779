using System.Collections.Immutable;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Replica.RaftGroups;

/// <summary>Maps rows to Raft groups by the current metadata: a group owns the rows of all leader-based tables in its token ranges. Unless noted otherwise, the
/// methods are too slow to call for every request.</summary>
public sealed class GroupTables(IMetadataView metadata, ReplicaMaps maps)
{
    /// <summary>All Raft groups of leader-based keyspaces. A group is listed once for each keyspace.</summary>
    public IEnumerable<ReplicaGroup> Groups() => metadata.Current.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased).SelectMany(keyspace => maps.For(keyspace.Name)?.Groups ?? []);

    public Epoch Epoch => metadata.Current.Epoch;

    /// <summary>Whether the group currently owns the partition. A direct lookup, fast enough for every write.</summary>
    public bool Owns(GroupId group, TableSchema table, Token token) => maps.For(table.Keyspace)?.Lookup(token).Group == group;

    /// <summary>Returns the group that split off from the given group with this partition, even if it has split again since; null if none did.</summary>
    public (GroupId Id, RaftRoster Roster)? ChildWith(GroupId group, TableSchema table, Token token)
    {
        var groups = metadata.Current.Ring.Leaders?.Groups;
        var heir = maps.For(table.Keyspace)?.Lookup(token).Group;
        for (var generations = groups?.Count ?? 0; generations > 0 && heir is { } one && groups!.TryGetValue(one, out var roster) && roster.Parent is { } parent; generations--)
        {
            if (parent.Group == group)
            {
                return (one, roster);
            }

            heir = parent.Group;
        }

        return null;
    }

    /// <summary>The groups split off from this one that have not started. Until they do, this group's log writes their rows.</summary>
    public List<ReplicaGroup> PendingChildren(GroupId group) =>
        [.. Groups().Where(one => one.Roster is { HasBegun: false, Parent: { } parent } && parent.Group == group).DistinctBy(static one => one.Id)];

    /// <summary>The group that this one was split from, while this one has not started; otherwise null.</summary>
    public GroupId? PendingParentOf(GroupId group) =>
        metadata.Current.Ring.Leaders?.Groups.GetValueOrDefault(group) is { HasBegun: false, Parent.Group: var parent } ? parent : null;

    /// <summary>The epoch since which this group has split-off groups that have not started; null if it has none.</summary>
    public Epoch? DividedSince(GroupId group) => metadata.Current.Ring.Leaders?.DividedSince(group);

    /// <summary>Whether this node has reached the given epoch, and no group has split off from the given group or started since that epoch.</summary>
    public bool HasPartsAsOf(GroupId group, Epoch epoch) => metadata.Current is var current && current.Epoch >= epoch && (current.Ring.Leaders?.PartsChangedAt(group) ?? Epoch.Zero) <= epoch;

    /// <summary>The key ranges for which a member of the group has all rows, as of one epoch.</summary>
    public GroupScope ScopeOf(GroupId group)
    {
        while (true)
        {
            var current = metadata.Current;
            ImmutableArray<GroupId> groups = [group, .. PendingChildren(group).Select(static part => part.Id)];
            var ranges = RangesOf(groups);
            if (ReferenceEquals(current, metadata.Current))
            {
                return new GroupScope(current.Epoch, groups, ranges);
            }
        }
    }

    /// <summary>The key ranges of the given groups, in key order.</summary>
    public List<KeyRange> RangesOf(params ImmutableArray<GroupId> groups) => RangesIn(Tables(), groups);

    /// <summary>The group's key ranges of one table, in key order. Empty if the table is not kept.</summary>
    public List<KeyRange> RangesOf(GroupId group, StorageId table) => RangesIn(Tables().Where(one => one.Table == table), [group]);

    /// <summary>The tables that have rows in the group, including dropped ones.</summary>
    public List<StorageId> TablesOf(GroupId group) =>
        [.. Tables().Where(one => one.Map.Groups.Any(other => other.Id == group)).Select(static one => one.Table)];

    /// <summary>What a member of the group has lost if it remembers no term. Nothing below format level 13.</summary>
    /// <param name="wasEmptied">See <see cref="GroupParts.WasEmptied"/>.</param>
    public GroupLoss LossOf(ReplicaGroup group, Func<StorageId, bool> wasEmptied)
    {
        var current = metadata.Current;

        // Until the loss of the store is recorded, even the next table counts as emptied, and an acceptance may be of an earlier loss.
        var isRecorded = !wasEmptied(new StorageId(current.NextStorageId));
        var lost = TablesOf(group.Id).FindAll(table => wasEmptied(table));
        return lost.Exists(table => !isRecorded || !current.HasLoss(LossKind.Accepted, table, group.Present)) ? GroupLoss.Rows
            : lost.Count > 0 || (wasEmptied(default) && !CanStartEmpty(group.Roster)) ? GroupLoss.GivenUp
            : GroupLoss.None;

        // Any other group's members, or its first rows, follow from a log.
        static bool CanStartEmpty(RaftRoster roster) => roster.Parent is null && roster.Nodes.Length == roster.Founders;
    }

    /// <summary>Whether the metadata has a record that the group has lost all its copies.</summary>
    public bool IsRecordedAsLost(ReplicaGroup group) => metadata.Current.Losses.Any(loss =>
        loss.Kind == LossKind.AllCopies && TablesOf(group.Id).Exists(table => loss.Covers(table, group.Present)));

    /// <summary>The group that the token belongs to.</summary>
    public GroupId? GroupOf(StorageId table, Token token)
    {
        foreach (var (one, map) in Tables())
        {
            if (one == table)
            {
                return map.GroupOf(token)?.Id;
            }
        }

        return null;
    }

    private static List<KeyRange> RangesIn(IEnumerable<(StorageId Table, ReplicaMap Map)> tables, ImmutableArray<GroupId> groups)
    {
        var ranges = new List<KeyRange>();
        foreach (var (table, map) in tables.OrderBy(static one => one.Table.Value))
        {
            ranges.AddRange(map.Groups.Where(one => groups.Contains(one.Id)).SelectMany(static one => one.Ranges)
                .OrderBy(static span => span.Start.Value).Select(span => KeyRange.OfTokens(table, span.Start, span.End)));
        }

        return ranges;
    }

    private IEnumerable<(StorageId Table, ReplicaMap Map)> Tables()
    {
        foreach (var keyspace in metadata.Current.Stored.Values)
        {
            if (keyspace.IsLeaderBased && maps.For(keyspace.Name) is { } map)
            {
                foreach (var table in keyspace.Tables.Values)
                {
                    yield return (table.StorageId, map);
                }
            }
        }
    }
}

/// <summary>The rows that a Raft group member holds: those of its own ranges, and of split-off groups that have not started.</summary>
/// <param name="Epoch">The epoch of the metadata that defines the scope.</param>
/// <param name="Groups">The group and its split-off groups that have not started.</param>
/// <param name="Ranges">Their key ranges, in key order.</param>
public sealed record GroupScope(Epoch Epoch, ImmutableArray<GroupId> Groups, IReadOnlyList<KeyRange> Ranges);
