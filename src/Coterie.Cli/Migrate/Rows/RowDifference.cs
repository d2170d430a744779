namespace Coterie.Cli.Migrate.Rows;

/// <summary>The two timestamps that are needed to copy one row.</summary>
/// <param name="CopiedUpTo">The write time up to which the target row's data came from this migration. Null if none of it did.</param>
/// <param name="Fresh">The timestamp for values with no known write time: after all earlier copies, but before applications' writes to the target.</param>
internal readonly record struct CopyTimes(long? CopiedUpTo, long Fresh)
{
    /// <summary>Whether values whose TTL the source does not show are copied without one.</summary>
    public bool KeepsHidden { get; init; }
}

/// <summary>Computes the writes that make a target row match the source. Values keep their source write times, so later writes by applications to the target
/// win. Data that is gone from the source is deleted only if the migration copied it, and the delete uses the write time of that copy.</summary>
internal static class RowDifference
{
    /// <summary>Whether both rows have the same values. Write times are ignored, since all elements of a list are copied with one write time.</summary>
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

    /// <summary>
    /// Like <see cref="Between"/>, for an add-wins target: a missing row is inserted by one statement, and write times mean nothing. The
    /// target refuses the changes to a row whose values differ, so that row is reported.
    /// </summary>
    public static IReadOnlyList<RowChange> ForAddWins(StoredRow? source, StoredRow? target, CopyTimes times) => (source, target) switch
    {
        ({ } row, null) =>
        [
            new(RowChangeKind.Insert, row, times.Fresh, LifeOf(row), [.. Cells(row, null, true, times).Select(static cell => cell.Change)]),
        ],
        ({ } row, { } copy) when AreAlike(row, copy) => [],
        _ => Between(source, target, times),
    };

    /// <summary>
    /// Like <see cref="Between"/>, for a table whose rows expire. A row without values is always inserted again: CQL does not show
    /// whether the source has renewed it, and its copy must not expire first.
    /// </summary>
    public static IReadOnlyList<RowChange> ForExpiring(StoredRow? source, StoredRow? target, CopyTimes times) =>
        Between(source, HasNoValues(source) && HasNoValues(target) ? null : target, times);

    /// <summary>Like <see cref="Between"/>, for a leader-based target: every value of the source replaces the target's.</summary>
    public static IReadOnlyList<RowChange> ForLeader(StoredRow? source, StoredRow? target) =>
        Between(WrittenAt(source, 1), WrittenAt(target, 0), new CopyTimes(CopiedUpTo: 0, Fresh: 1));

    /// <summary>Whether the row has a value with an unknown TTL, while all its other values expire.</summary>
    public static bool HidesTimeToLive(StoredRow row) => row.Cells.Any(static cell => cell is { Stamp.Time: null }) && LifeOf(row) > 0;

    private static bool HasNoValues(StoredRow? row) => row is not null && row.Cells.All(static cell => cell is null);

    private static StoredRow? WrittenAt(StoredRow? row, long time) => row is null ? null : row with
    {
        Cells =
        [
            .. row.Cells.Select(cell => cell is null ? null : cell with
            {
                Stamp = cell.Stamp with { Time = time },
                Elements = cell.Elements?.Select(element => element with { Stamp = element.Stamp with { Time = time } }).ToList(),
            }),
        ],
    };

    private static IReadOnlyList<RowChange> Deletion(StoredRow target, CopyTimes times)
    {
        if (times.CopiedUpTo is not { } copiedUpTo)
        {
            return [];
        }

        // A row without values exposes no write time. Delete it at copiedUpTo, since a copied row marker is never newer than that.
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
            CellDifference.Add(changes, i, source ? row.Cells[i] : null, target?.Cells[i], times, source && !times.KeepsHidden ? LifeOf(row) : 0);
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

    /// <summary>Turns the row's oldest change into an INSERT, which writes a row marker that keeps the row alive without values. CQL does not reveal whether
    /// the source row has a marker, so this assumes the common case: the row's first write was an INSERT.</summary>
    private static IReadOnlyList<RowChange> WithInsert(StoredRow row, IReadOnlyList<RowChange> changes, long fresh) => changes.Count == 0
        ? [new RowChange(RowChangeKind.Insert, row, fresh, 0, [])]
        : [changes[0] with { Kind = RowChangeKind.Insert }, .. changes.Skip(1)];
}
