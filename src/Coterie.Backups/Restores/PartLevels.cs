using Coterie.Backups.Catalog;

namespace Coterie.Backups.Restores;

/// <summary>Finds the files of a part that a scan opens.</summary>
internal sealed class PartLevels(IReadOnlyList<PartFile> files)
{
    // The files of each level above 0, in key order. Within such a level they do not overlap. Their bounds include their range deletions.
    private readonly PartFile[][] _levels =
    [
        .. files.Where(static file => file.Rows is { Level: > 0 }).GroupBy(static file => file.Rows!.Level)
            .Select(static level => level.OrderBy(FirstOf).ThenBy(LastOf).ToArray()),
    ];

    /// <summary>The store's small files, and those of level 0, which every scan opens.</summary>
    public IReadOnlyList<PartFile> Always { get; } = [.. files.Where(static file => file.Rows is not { Level: > 0 })];

    /// <summary>
    /// Returns the files above level 0 that a scan of the tokens (after, end] opens. If no file of a level overlaps those tokens, that is
    /// the level's next file, which the seek opens.
    /// </summary>
    public IEnumerable<PartFile> Of(StorageId table, Token after, Token end)
    {
        foreach (var level in _levels)
        {
            var first = FirstBeyond(level, (table.Value, after.Value));
            for (var i = first; i < level.Length && (i == first || FirstOf(level[i]).CompareTo((table.Value, end.Value)) <= 0); i++)
            {
                yield return level[i];
            }
        }
    }

    /// <summary>
    /// Returns the keys for which a scan opens the file: the file's own range, and the gap between it and the previous file of its level.
    /// </summary>
    /// <returns>Null if every scan opens it.</returns>
    public FileRows? ReachOf(PartFile file)
    {
        if (file.Rows is not { Level: > 0 } rows)
        {
            return null;
        }

        var level = Array.Find(_levels, level => level[0].Rows!.Level == rows.Level)!;
        var (table, token) = Array.IndexOf(level, file) is > 0 and var place ? LastOf(level[place - 1]) : (0, long.MinValue);
        return (table, token) == FirstOf(file) ? rows
            : token == long.MaxValue ? rows with { FirstTable = table + 1, FirstToken = long.MinValue }
            : rows with { FirstTable = table, FirstToken = token + 1 };
    }

    private static int FirstBeyond(PartFile[] level, (uint Table, long Token) position)
    {
        var (low, high) = (0, level.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = LastOf(level[middle]).CompareTo(position) > 0 ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private static (uint Table, long Token) FirstOf(PartFile file) => (file.Rows!.FirstTable, file.Rows.FirstToken);

    private static (uint Table, long Token) LastOf(PartFile file) => (file.Rows!.LastTable, file.Rows.LastToken);
}
