using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>
/// Validates changes to the positions that restores and imports record for a table. A finished table must not be marked as unfinished
/// again, either by a position that arrives late or by a comment that imitates a marker.
/// </summary>
public static class PositionComments
{
    /// <summary>
    /// Returns the text between an import's name and its position in the table's comment. The text includes the table's id, because a
    /// restored copy of the table has the same comment but may have fewer items.
    /// </summary>
    public static string BeforeItems(TableSchema table) => $" into {table.Id} is complete up to item ";

    /// <summary>Returns why the altered table's position or comment is refused; null if it is allowed.</summary>
    /// <param name="table">The table before the change; null for a new table.</param>
    internal static string? Problem(TableSchema? table, TableSchema altered, ClusterMetadata metadata)
    {
        if (table is not null && metadata.FormatLevel >= RestoreMark.PositionSince
            && (RestoreMark.IsLatePosition(table, altered) || IsLateImport(table, altered)))
        {
            return $"The comment is the position of a restore or import into {table.Keyspace}.{table.Name} that has ended";
        }

        return metadata.FormatLevel >= RestoreMark.TypedSince && RestoreMark.IsImitated(table, altered)
            ? $"The comment would mark {altered.Keyspace}.{altered.Name} as being restored: choose another"
            : null;
    }

    /// <summary>
    /// Whether the alteration records a position of an import that is not running on the table. Position 0 is always
    /// allowed, because it begins an import.
    /// </summary>
    private static bool IsLateImport(TableSchema table, TableSchema altered) =>
        altered.Options.Comment.Split(BeforeItems(table)) is [var import, not "0"]
        && !table.Options.Comment.StartsWith(import + BeforeItems(table), StringComparison.Ordinal);
}
