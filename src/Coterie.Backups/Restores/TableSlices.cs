using Coterie.Backups.Catalog;

namespace Coterie.Backups.Restores;

/// <summary>The slices of one table, in token order, and how far each has come.</summary>
internal sealed class TableSlices
{
    private const long SliceBytesMin = 1024L * 1024 * 1024;

    /// <summary>
    /// The least number of files of each part that a slice should span, because a file at the border of two slices is fetched twice.
    /// </summary>
    private const int FilesOfPartMin = 8;

    /// <param name="done">The token up to which an earlier command has restored the table.</param>
    /// <param name="count">The number of slices for the whole ring.</param>
    public TableSlices(StorageId table, StorageId target, Token done, int count)
    {
        (Table, Target) = (table, target);
        All =
        [
            .. from place in Enumerable.Range(0, count)
               let end = Token.Border(place + 1, count).Value
               where end > done.Value
               select new State(end) { Reached = Math.Max(done.Value, Token.Border(place, count).Value) },
        ];
    }

    public StorageId Table { get; }

    public StorageId Target { get; }

    public IReadOnlyList<State> All { get; }

    /// <summary>The first token that is not complete; null if all are.</summary>
    public Token? Current => All.FirstOrDefault(static slice => !slice.IsDone) is { } first ? new Token(first.Reached + 1) : null;

    /// <summary>Whether a worker has passed over damage that may have cost rows.</summary>
    public bool LacksRows { get; set; }

    public long Rows => All.Sum(static slice => slice.Rows);

    public double Fraction => 1 - Math.ScaleB(All.Sum(static slice => (double)slice.End - slice.Reached), -64);

    /// <summary>
    /// Returns the number of slices for a table: one for each worker, or several if the table is large, because an interruption loses the
    /// work on the unfinished slices.
    /// </summary>
    public static int CountOf(IReadOnlyList<BackupPart> parts, StorageId table, int workers)
    {
        var sizes = parts.SelectMany(static part => part.Description.Files ?? [])
            .Where(file => file.Rows is { } rows && rows.FirstTable <= table.Value && table.Value <= rows.LastTable)
            .Select(static file => file.Length).ToList();
        var sliceBytes = parts[0].LocalStorePath is null
            ? Math.Max(SliceBytesMin, FilesOfPartMin * parts.Count * sizes.DefaultIfEmpty().Max())
            : SliceBytesMin;

        // Backups of earlier versions list no files, so the table may be as large as their stores.
        var unlisted = parts.Where(static part => part.Description.Files is null && Directory.Exists(part.LocalStorePath))
            .Sum(static part => new DirectoryInfo(part.LocalStorePath!).EnumerateFiles().Sum(static file => file.Length));
        return workers * (int)Math.Max(1, (sizes.Sum() + unlisted) / sliceBytes / workers);
    }

    internal sealed class State(long end)
    {
        public long End => end;

        public long Reached { get; set; }

        public long Rows { get; set; }

        public bool IsDone => Reached >= end;
    }
}
