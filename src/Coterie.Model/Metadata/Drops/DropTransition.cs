using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Drops;

/// <summary>Keeps dropped keyspaces and tables in the metadata so they can be restored, if the change carries a drop time. Pure.</summary>
internal static class DropTransition
{
    /// <param name="keyspace">The keyspace with the table already removed or replaced.</param>
    /// <param name="epoch">The epoch of the drop.</param>
    public static KeyspaceSchema Keep(KeyspaceSchema keyspace, TableSchema table, Epoch epoch, DateTimeOffset? droppedAt, bool isTruncated = false)
    {
        var name = DroppedNames.Of(table.Name, epoch);
        return droppedAt is { } at ? keyspace with { Dropped = keyspace.Dropped.Add(name, new DroppedTable(table.WithName(keyspace.Name, name), at, isTruncated)) } : keyspace;
    }

    /// <summary>Drops a keyspace, keeping it for undrop if there is a drop time. No ring state stays under its name, which may be reused.</summary>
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

    /// <summary>Discards the oldest dropped objects until the undrop limits are met. Objects dropped together count as one; the newest stays.</summary>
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

    /// <summary>Moves a keyspace's dropped tables into a dropped keyspace of their own. Used when a keyspace without live tables changes its placement, because
    /// the dropped tables' rows must stay on their current replicas.</summary>
    public static ClusterMetadata Detach(ClusterMetadata metadata, KeyspaceSchema keyspace) =>
        keyspace.Dropped.IsEmpty ? metadata : Drop(metadata, keyspace, keyspace.Dropped.Values.Max(static table => table.DroppedAt));

    /// <summary>Permanently removes the named dropped keyspaces and tables. Unknown names are ignored.</summary>
    public static ClusterMetadata Forget(ClusterMetadata metadata, IEnumerable<DroppedName> names) => names.Aggregate(metadata, static (left, name) =>
        left.Keyspaces.TryGetValue(name.Keyspace, out var keyspace) && name.Table is { } table && keyspace.Dropped.ContainsKey(table)
            ? left with { Keyspaces = left.Keyspaces.SetItem(keyspace.Name, keyspace with { Dropped = keyspace.Dropped.Remove(table) }) }
            : left.DroppedKeyspaces.TryGetValue(name.Keyspace, out keyspace) && Without(keyspace, name.Table) is { } changed ? With(left, changed)
            : left);

    /// <summary>Removes the named table from a dropped keyspace or, without a name, all tables dropped with it. Null if nothing is removed.</summary>
    private static KeyspaceSchema? Without(KeyspaceSchema dropped, string? table) =>
        table is null ? dropped.Tables.IsEmpty ? null : dropped with { Tables = dropped.Tables.Clear() }
        : dropped.Tables.ContainsKey(table) || dropped.Dropped.ContainsKey(table) ? dropped with { Tables = dropped.Tables.Remove(table), Dropped = dropped.Dropped.Remove(table) }
        : null;

    /// <summary>Renames a keyspace in the ring state.</summary>
    public static RingState Renamed(RingState ring, string name, string to)
    {
        var tenures = ring.Tenures.TryGetValue(name, out var known) ? ring.Tenures.Remove(name).Add(to, known) : ring.Tenures;
        var change = ring.Change is { } moving && moving.Altered.Contains(name) ? moving with { Altered = moving.Altered.Remove(name).Add(to) } : ring.Change;
        var leaders = ring.Leaders?.Renamed(name, to);
        return ReferenceEquals(tenures, ring.Tenures) && ReferenceEquals(change, ring.Change) && ReferenceEquals(leaders, ring.Leaders)
            ? ring
            : ring with { Tenures = tenures, Change = change, Leaders = leaders };
    }

    private static int TablesOf(List<DroppedThing> drop) => drop.Sum(static thing => thing.Tables.Length);

    /// <summary>Stores an updated dropped keyspace, or removes it if it has no tables left.</summary>
    private static ClusterMetadata With(ClusterMetadata metadata, KeyspaceSchema dropped) => dropped.Tables.IsEmpty && dropped.Dropped.IsEmpty
        ? metadata with { DroppedKeyspaces = metadata.DroppedKeyspaces.Remove(dropped.Name), Ring = WithoutTenures(metadata.Ring, dropped.Name) }
        : metadata with { DroppedKeyspaces = metadata.DroppedKeyspaces.SetItem(dropped.Name, dropped) };

    private static RingState WithoutTenures(RingState ring, string keyspace) =>
        ring.Tenures.ContainsKey(keyspace) ? ring with { Tenures = ring.Tenures.Remove(keyspace) } : ring;
}
