namespace Coterie.Cli.Migrate.Rows;

/// <summary>The timestamps for copying one row: the bound of earlier copies, and the one for values without a write time.</summary>
/// <param name="CopiedUpTo">The row's data in the target with a write time up to this one was copied. Null if nothing was.</param>
/// <param name="Fresh">Later than everything copied so far, but earlier than the applications' writes to the target.</param>
internal readonly record struct CopyTimes(long? CopiedUpTo, long Fresh);

/// <summary>
/// Computes the writes that make a target row match the source. Values keep their source write times, so later writes by applications to
/// the target win. Data that is gone from the source is deleted only if it was copied, with its write time in the target.
/// </summary>
internal static class RowDifference
{
    /// <summary>Whether both rows have the same values. Write times are ignored, since a list is copied with a single one.</summary>
    public static bool AreAlike(StoredRow source, StoredRow target) =>
        source.Cells.Zip(target.Cells).All(static pair => pair.First is null ? pair.Second is null : pair.Second is not null && pair.First.Value.Span.SequenceEqual(pair.Second.Value.Span));

    public static IReadOnlyList<RowChange> Between(StoredRow? source, StoredRow? target, CopyTimes times)
    {
        if (source is null)
        {
            return target is null ? [] : target.IsStatic ? ChangesOf(target, Cells(target, target, source: false, times)) : Deletion(target, times);
        }

        var changes = ChangesOf(source, Cells(source, target, source: true, times));
        return target is not null || source.IsStatic ? changes : WithInsert(source, changes, times.Fresh);
    }

    private static IReadOnlyList<RowChange> Deletion(StoredRow target, CopyTimes times)
    {
        if (times.CopiedUpTo is not { } copiedUpTo)
        {
            return [];
        }

        // A row without values exposes no write time. Its row marker is no newer than the copy, so use that time.
        var written = target.Cells.OfType<StoredCell>().SelectMany(Times).ToList();
        var copied = written.Where(time => time <= copiedUpTo).ToList();
        return copied.Count == 0 && written.Count > 0 ? [] : [new RowChange(RowChangeKind.DeleteRow, target, copied.Count > 0 ? copied.Max() : copiedUpTo, 0, [])];
    }

    private static IEnumerable<long> Times(StoredCell cell) =>
        cell.Elements is { } elements ? elements.Select(static element => element.Stamp.Time ?? 0) : [cell.Stamp.Time ?? 0];

    private static List<(Stamp Stamp, CellChange Change)> Cells(StoredRow row, StoredRow? target, bool source, CopyTimes times)
    {
        var changes = new List<(Stamp, CellChange)>();
        for (var i = 0; i < row.Cells.Count; i++)
        {
            CellDifference.Add(changes, i, source ? row.Cells[i] : null, target?.Cells[i], times, source ? LifeOf(row) : 0);
        }

        return changes;
    }

    /// <summary>Returns the row's longest remaining TTL, or 0 if any value never expires. Used where the source reports no TTL.</summary>
    private static int LifeOf(StoredRow row)
    {
        var known = row.Cells.OfType<StoredCell>().Where(static cell => cell.Stamp.Time is not null).Select(static cell => cell.Stamp.TimeToLive).ToList();
        return known.Count == 0 || known.Contains(0) ? 0 : known.Max();
    }

    /// <summary>Groups the cell changes into one row change per write time and TTL, oldest first.</summary>
    private static IReadOnlyList<RowChange> ChangesOf(StoredRow row, List<(Stamp Stamp, CellChange Change)> cells) => cells.Count == 0 ? [] :
    [
        .. cells.GroupBy(static cell => (Time: cell.Stamp.Time!.Value, cell.Stamp.TimeToLive, IsDelete: cell.Change.Kind == CellChangeKind.Delete))
            .OrderBy(static group => group.Key.Time)
            .Select(group => new RowChange(
                group.Key.IsDelete ? RowChangeKind.DeleteCells : RowChangeKind.Update, row, group.Key.Time, group.Key.TimeToLive, Joined(group.Select(static cell => cell.Change)))),
    ];

    /// <summary>Combines the added or removed elements of each collection into one value.</summary>
    private static CellChange[] Joined(IEnumerable<CellChange> changes) =>
    [
        .. changes.GroupBy(static change => (change.Column, change.Kind)).Select(static group => group.Key.Kind is CellChangeKind.Add or CellChangeKind.Remove
            ? new CellChange(group.Key.Column, group.Key.Kind, CellReader.Join([.. group.Select(static change => change.Value)]))
            : group.Single()),
    ];

    /// <summary>
    /// Writes the oldest values with an INSERT. An inserted row has a row marker and outlives its values, but CQL does not reveal whether
    /// or when a row was inserted. Most rows are, and usually by their first write.
    /// </summary>
    private static IReadOnlyList<RowChange> WithInsert(StoredRow row, IReadOnlyList<RowChange> changes, long fresh) => changes.Count == 0
        ? [new RowChange(RowChangeKind.Insert, row, fresh, 0, [])]
        : [changes[0] with { Kind = RowChangeKind.Insert }, .. changes.Skip(1)];
}
