using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Drops;

/// <summary>What can come back by itself: a keyspace with the tables that it had, or one table.</summary>
/// <param name="Tables">Whose rows are kept for it.</param>
public sealed record DroppedThing(DroppedName Name, DateTimeOffset DroppedAt, bool IsTruncated, ImmutableArray<TableSchema> Tables)
{
    /// <summary>The first that was dropped first.</summary>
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

    /// <summary>The last that had this name, or the one that has it now. A table that was dropped with its keyspace is found, too.</summary>
    /// <param name="name">A keyspace's, or a table's with its keyspace's before it.</param>
    /// <returns>Null: none can come back.</returns>
    public static DroppedThing? Find(ClusterMetadata metadata, string name)
    {
        var parts = name.Split('.', 2);
        var things = AllOf(metadata);
        return parts is [var keyspace, var table]
            ? things.SelectMany(static thing => thing.Each()).LastOrDefault(thing => IsMeant(keyspace, thing.Name.Keyspace) && IsMeant(table, thing.Name.Table!))
            : things.LastOrDefault(thing => thing.Name.Table is null && IsMeant(name, thing.Name.Keyspace));
    }

    /// <summary>What somebody may mean by a name that <see cref="Find"/> does not know: the tables of a keyspace, a table without its keyspace, or one with another case or epoch. The last first.</summary>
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

    /// <summary>Its tables, each by itself.</summary>
    private IEnumerable<DroppedThing> Each() => Name.Table is not null ? [this] : Tables.Select(table => this with { Name = Name with { Table = table.Name }, Tables = [table] });
}
