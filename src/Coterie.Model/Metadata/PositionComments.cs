using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>Restores and imports keep their positions in a table's comment. A late position must not mark a finished table again.</summary>
public static class PositionComments
{
    /// <summary>
    /// Stands between an import's name and its position. It has the table's id, because a restored copy of the table has the comment, but
    /// may have fewer items.
    /// </summary>
    public static string BeforeItems(TableSchema table) => $" into {table.Id} is complete up to item ";

    internal static string? Problem(TableSchema table, TableSchema altered, ClusterMetadata metadata) =>
        metadata.FormatLevel >= RestoreMark.PositionSince && (RestoreMark.IsLatePosition(table, altered) || IsLateImport(table, altered))
            ? $"The comment is the position of a restore or import into {table.Keyspace}.{table.Name} that has ended"
            : null;

    /// <summary>Position 0 begins an import.</summary>
    private static bool IsLateImport(TableSchema table, TableSchema altered) =>
        altered.Options.Comment.Split(BeforeItems(table)) is [var import, not "0"]
        && !table.Options.Comment.StartsWith(import + BeforeItems(table), StringComparison.Ordinal);
}
