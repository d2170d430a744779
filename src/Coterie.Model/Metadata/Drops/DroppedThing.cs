using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Drops;

/// <summary>A dropped object that can be restored on its own: a keyspace with its tables, or one table.</summary>
/// <param name="Tables">The tables whose rows are retained for the restore.</param>
public sealed record DroppedThing(DroppedName Name, DateTimeOffset DroppedAt, bool IsTruncated, ImmutableArray<TableSchema> Tables)
{
    /// <summary>Lists all restorable objects, oldest drop first.</summary>
    public static IReadOnlyList<DroppedThing> AllOf(ClusterMetadata metadata) =>
    [
        .. metadata.DroppedKeyspaces.Values.Where(static keyspace => !keyspace.Tables.IsEmpty)
            .Select(static keyspace => new DroppedThing(new DroppedName(keyspace.Name, null), keyspace.DroppedAt, false, [.. keyspace.Tables.Values]))
            .Concat(
                from keyspace in metadata.Keyspaces.Values.Concat(metadata.DroppedKeyspaces.Values)
                from dropped in keyspace.Dropped.Values
                select new DroppedThing(new DroppedName(keyspace.Name, dropped.Table.Name), dropped.DroppedAt, dropped.IsTruncated, [dropped.Table]))
            .OrderBy(static thing => thing.DroppedAt).ThenBy(static thing => thing.Name.ToString(), StringComparer.Ordinal),
    ];

    /// <summary>Finds the latest drop by its original or its dropped name. Also finds a table that was dropped with its keyspace.</summary>
    /// <param name="name"><c>keyspace</c> or <c>keyspace.table</c>.</param>
    /// <returns>Null if nothing with this name can be restored.</returns>
    public static DroppedThing? Find(ClusterMetadata metadata, string name)
    {
        var parts = name.Split('.', 2);
        var things = AllOf(metadata);
        return parts is [var keyspace, var table]
            ? things.SelectMany(static thing => thing.Each()).LastOrDefault(thing => IsMeant(keyspace, thing.Name.Keyspace) && IsMeant(table, thing.Name.Table!))
            : things.LastOrDefault(thing => thing.Name.Table is null && IsMeant(name, thing.Name.Keyspace));
    }

    /// <summary>Suggests dropped objects, newest first, for a name that <see cref="Find"/> does not know. It suggests the dropped tables of a keyspace with
    /// that name, tables with that name in any keyspace, and names that differ only in case or epoch.</summary>
    public static IReadOnlyList<DroppedName> Like(ClusterMetadata metadata, string name)
    {
        var parts = name.Split('.', 2);
        return
        [
            .. AllOf(metadata).Reverse()
                .SelectMany(thing => parts.Length == 1 && IsLike(name, thing.Name.Keyspace) ? [thing]
                    : thing.Each().Where(one => IsLike(parts[^1], one.Name.Table!) && (parts.Length == 1 || IsLike(parts[0], one.Name.Keyspace))))
                .Select(static thing => thing.Name),
        ];
    }

    private static bool IsLike(string name, string dropped) => DroppedNames.Original(name).Equals(DroppedNames.Original(dropped), StringComparison.OrdinalIgnoreCase);

    private static bool IsMeant(string name, string dropped) => name == dropped || name == DroppedNames.Original(dropped);

    /// <summary>Splits this drop into one entry per table.</summary>
    private IEnumerable<DroppedThing> Each() => Name.Table is not null ? [this] : Tables.Select(table => this with { Name = Name with { Table = table.Name }, Tables = [table] });
}
