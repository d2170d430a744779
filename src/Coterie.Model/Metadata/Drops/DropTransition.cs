using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Drops;

/// <summary>Keeps in the metadata what a change takes away from users, as far as it says when that was. Pure.</summary>
internal static class DropTransition
{
    /// <param name="keyspace">Without the table, or with what comes in its place.</param>
    /// <param name="epoch">That drops it.</param>
    public static KeyspaceSchema Keep(KeyspaceSchema keyspace, TableSchema table, Epoch epoch, DateTimeOffset? droppedAt, bool isTruncated = false)
    {
        var name = DroppedNames.Of(table.Name, epoch);
        return droppedAt is { } at ? keyspace with { Dropped = keyspace.Dropped.Add(name, new DroppedTable(table.WithName(keyspace.Name, name), at, isTruncated)) } : keyspace;
    }

    /// <summary>Without the keyspace among those that users see. Another may have its name one day, of which no range has moved.</summary>
    public static ClusterMetadata Drop(ClusterMetadata metadata, KeyspaceSchema keyspace, DateTimeOffset? droppedAt)
    {
        var left = metadata with { Keyspaces = metadata.Keyspaces.Remove(keyspace.Name) };
        if (droppedAt is not { } at || (keyspace.Tables.IsEmpty && keyspace.Dropped.IsEmpty))
        {
            return left with { Ring = WithoutTenures(left.Ring, keyspace.Name) };
        }

        var dropped = keyspace.WithName(DroppedNames.Of(keyspace.Name, metadata.Epoch)) with { DroppedAt = at };
        return left with { DroppedKeyspaces = left.DroppedKeyspaces.Add(dropped.Name, dropped), Ring = Renamed(left.Ring, keyspace.Name, dropped.Name) };
    }

    /// <summary>No more than there may be: the oldest go, but never the last. What was dropped together counts as one, and goes together.</summary>
    public static ClusterMetadata Bounded(ClusterMetadata metadata)
    {
        var drops = DroppedThing.AllOf(metadata).GroupBy(static thing => thing.DroppedAt).Select(static drop => drop.ToList()).ToList();
        var tables = drops.Sum(TablesOf);
        var gone = 0;
        for (; drops.Count - gone > 1 && (drops.Count - gone > Limits.DroppedMax || tables > Limits.DroppedTablesMax); gone++)
        {
            tables -= TablesOf(drops[gone]);
        }

        return gone == 0 ? metadata : Forget(metadata, drops.Take(gone).SelectMany(static drop => drop).Select(static thing => thing.Name));
    }

    /// <summary>
    /// A keyspace without other tables than dropped ones is to be placed otherwise, and their rows cannot follow: they stay where they are, in a dropped keyspace that has nothing else.
    /// </summary>
    public static ClusterMetadata Detach(ClusterMetadata metadata, KeyspaceSchema keyspace) =>
        keyspace.Dropped.IsEmpty ? metadata : Drop(metadata, keyspace, keyspace.Dropped.Values.Max(static table => table.DroppedAt));

    /// <summary>Passes over what is not there.</summary>
    public static ClusterMetadata Forget(ClusterMetadata metadata, IEnumerable<DroppedName> names) => names.Aggregate(metadata, static (left, name) =>
        left.Keyspaces.TryGetValue(name.Keyspace, out var keyspace) && name.Table is { } table && keyspace.Dropped.ContainsKey(table)
            ? left with { Keyspaces = left.Keyspaces.SetItem(keyspace.Name, keyspace with { Dropped = keyspace.Dropped.Remove(table) }) }
            : left.DroppedKeyspaces.TryGetValue(name.Keyspace, out keyspace) && Without(keyspace, name.Table) is { } changed ? With(left, changed)
            : left);

    /// <summary>Null: there is no such thing in it.</summary>
    private static KeyspaceSchema? Without(KeyspaceSchema dropped, string? table) =>
        table is null ? dropped.Tables.IsEmpty ? null : dropped with { Tables = dropped.Tables.Clear() }
        : dropped.Tables.ContainsKey(table) || dropped.Dropped.ContainsKey(table) ? dropped with { Tables = dropped.Tables.Remove(table), Dropped = dropped.Dropped.Remove(table) }
        : null;

    /// <summary>The ring knows the keyspace by another name.</summary>
    public static RingState Renamed(RingState ring, string name, string to)
    {
        var tenures = ring.Tenures.TryGetValue(name, out var known) ? ring.Tenures.Remove(name).Add(to, known) : ring.Tenures;
        var change = ring.Change is { } moving && moving.Altered.Contains(name) ? moving with { Altered = moving.Altered.Remove(name).Add(to) } : ring.Change;
        var leaders = ring.Leaders?.Renamed(name, to);
        return ReferenceEquals(tenures, ring.Tenures) && ReferenceEquals(change, ring.Change) && ReferenceEquals(leaders, ring.Leaders) ? ring : ring with { Tenures = tenures, Change = change, Leaders = leaders };
    }

    private static int TablesOf(List<DroppedThing> drop) => drop.Sum(static thing => thing.Tables.Length);

    /// <summary>A dropped keyspace of which nothing is left is gone.</summary>
    private static ClusterMetadata With(ClusterMetadata metadata, KeyspaceSchema dropped) => dropped.Tables.IsEmpty && dropped.Dropped.IsEmpty
        ? metadata with { DroppedKeyspaces = metadata.DroppedKeyspaces.Remove(dropped.Name), Ring = WithoutTenures(metadata.Ring, dropped.Name) }
        : metadata with { DroppedKeyspaces = metadata.DroppedKeyspaces.SetItem(dropped.Name, dropped) };

    private static RingState WithoutTenures(RingState ring, string keyspace) =>
        ring.Tenures.ContainsKey(keyspace) ? ring with { Tenures = ring.Tenures.Remove(keyspace) } : ring;
}
