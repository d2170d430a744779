using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>Guards the positions of restores and imports: neither a late position nor a comment may mark a finished table.</summary>
public static class PositionComments
{
    /// <summary>
    /// Stands between an import's name and its position. It has the table's id, because a restored copy of the table has the comment, but
    /// may have fewer items.
    /// </summary>
    public static string BeforeItems(TableSchema table) => $" into {table.Id} is complete up to item ";

    /// <param name="table">Null for a new table.</param>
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

    /// <summary>Position 0 begins an import.</summary>
    private static bool IsLateImport(TableSchema table, TableSchema altered) =>
        altered.Options.Comment.Split(BeforeItems(table)) is [var import, not "0"]
        && !table.Options.Comment.StartsWith(import + BeforeItems(table), StringComparison.Ordinal);
}
