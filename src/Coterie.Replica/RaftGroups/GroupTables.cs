using System.Collections.Immutable;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Replica.RaftGroups;

/// <summary>Which rows belong to which group: those of all leader-based tables in the token ranges that the group's nodes keep. As of the current metadata; not for every request.</summary>
public sealed class GroupTables(IMetadataView metadata, ReplicaMaps maps)
{
    /// <summary>All groups of leader-based keyspaces, once for each keyspace.</summary>
    public IEnumerable<ReplicaGroup> Groups() => metadata.Current.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased).SelectMany(keyspace => maps.For(keyspace.Name)?.Groups ?? []);

    /// <summary>Other nodes may come into groups, and these may be divided.</summary>
    public bool MayChange => metadata.Current.FormatLevel >= MembershipChange.Since;

    /// <summary>Of the metadata that this node knows.</summary>
    public Epoch Epoch => metadata.Current.Epoch;

    /// <summary>Whether the group keeps the partition now. For every write: looked up, not searched for.</summary>
    public bool IsOf(GroupId group, TableSchema table, Token token) => maps.For(table.Keyspace)?.Lookup(token).Group == group;

    /// <summary>The group that was given a part of this one's ranges with the partition in it, whoever keeps that now; null: there is none.</summary>
    public (GroupId Id, GroupSeats Seats)? PartWith(GroupId group, TableSchema table, Token token)
    {
        var groups = metadata.Current.Ring.Leaders?.Groups;
        var heir = maps.For(table.Keyspace)?.Lookup(token).Group;
        for (var generations = groups?.Count ?? 0; generations > 0 && heir is { } one && groups!.TryGetValue(one, out var seats) && seats.Parent is { } parent; generations--)
        {
            if (parent.Group == group)
            {
                return (one, seats);
            }

            heir = parent.Group;
        }

        return null;
    }

    /// <summary>The groups that have been given a part of this one's ranges and have not begun: until they do, their rows are among those that this one's log makes.</summary>
    public List<ReplicaGroup> PartsToCome(GroupId group) =>
        [.. Groups().Where(one => one.Seats is { HasBegun: false, Parent: { } parent } && parent.Group == group).DistinctBy(static one => one.Id)];

    /// <summary>Since when there are such groups; null: there are none.</summary>
    public Epoch? DividedSince(GroupId group) => metadata.Current.Ring.Leaders?.DividedSince(group);

    /// <summary>Whether this node knows of the same parts, and which of them have begun, as one did that knew this epoch.</summary>
    public bool HasPartsAsOf(GroupId group, Epoch epoch) => metadata.Current is var current && current.Epoch >= epoch && (current.Ring.Leaders?.PartsChangedAt(group) ?? Epoch.Zero) <= epoch;

    /// <summary>Of which rows a member of the group has all, as of one epoch.</summary>
    public GroupScope ScopeOf(GroupId group)
    {
        while (true)
        {
            var current = metadata.Current;
            ImmutableArray<GroupId> groups = [group, .. PartsToCome(group).Select(static part => part.Id)];
            var ranges = RangesOf(groups);
            if (ReferenceEquals(current, metadata.Current))
            {
                return new GroupScope(current.Epoch, groups, ranges);
            }
        }
    }

    /// <summary>In order of keys.</summary>
    public List<KeyRange> RangesOf(params ImmutableArray<GroupId> groups)
    {
        var ranges = new List<KeyRange>();
        foreach (var (table, map) in Tables().OrderBy(static one => one.Table.Value))
        {
            ranges.AddRange(map.Groups.Where(one => groups.Contains(one.Id)).SelectMany(static one => one.Ranges).OrderBy(static span => span.Start.Value).Select(span => KeyRange.OfTokens(table, span.Start, span.End)));
        }

        return ranges;
    }

    /// <summary>The groups that the table's tokens above <paramref name="after"/> and up to <paramref name="end"/> belong to; none of a leaderless table.</summary>
    public IEnumerable<GroupId> GroupsOf(StorageId table, Token after, Token end) =>
        from one in Tables()
        where one.Table == table
        from @group in one.Map.Groups
        where @group.Ranges.Any(range => range.Start.Value < end.Value && range.End.Value > after.Value)
        select @group.Id;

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

/// <summary>Of which rows a member of a group has all: those of its ranges, and of the parts of them that other groups have been given which have not begun.</summary>
/// <param name="Epoch">Of the metadata that say so.</param>
/// <param name="Groups">It, and those.</param>
/// <param name="Ranges">In order of keys.</param>
public sealed record GroupScope(Epoch Epoch, ImmutableArray<GroupId> Groups, IReadOnlyList<KeyRange> Ranges);
