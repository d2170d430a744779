using Coterie.Model.Deletes;
using Coterie.Model.Messages;

namespace Coterie.Repair.Schedule;

/// <summary>Tracks the replica pairs that need no comparison because neither side was written to since they were found equal. Does no I/O; times are
/// monotonic.</summary>
/// <remarks>An exchange also shares knowledge of deletions and data loss, and advances the time up to which tombstones are swept. So a pair is skipped only
/// after several idle exchanges in a row, by which time all replicas have that knowledge. The pair is compared again after a tenth of the table's GC grace
/// period, or of the time between its early sweeps, so that sweeps are not delayed for longer.</remarks>
internal sealed class IdlePairs
{
    private const int ExchangesMin = 3;
    private const int PartOfGrace = 10;

    private readonly Dictionary<string, Pair> _pairs = new(StringComparer.Ordinal);

    /// <summary>Whether both replicas are unchanged since they were found equal, so that the comparison can be skipped.</summary>
    /// <param name="marks">Both replicas' current change marks; null if one did not report them or the table is being written.</param>
    public bool IsAtRest(RepairTarget target, PairMarks? marks, TimeSpan now) =>
        marks is not null
        && _pairs.TryGetValue(target.Key, out var pair)
        && pair.Marks == marks
        && pair.Exchanges >= ExchangesMin
        && now - pair.At < Grace(target) / PartOfGrace
        && (!target.Table.SweepsEarly || now - pair.At < DeletionRules.EarlyStepOf(target.Table.Options) / PartOfGrace);

    /// <summary>Records the result of an exchange.</summary>
    /// <param name="marks">The change marks from before the exchange began.</param>
    /// <param name="hadNothingToDo">Whether the exchange completed and found no difference.</param>
    public void Exchanged(RepairTarget target, PairMarks? marks, bool hadNothingToDo, TimeSpan now)
    {
        if (marks is null || !hadNothingToDo)
        {
            _pairs.Remove(target.Key);
            return;
        }

        var before = _pairs.TryGetValue(target.Key, out var pair) && pair.Marks == marks ? pair.Exchanges : 0;
        _pairs[target.Key] = new Pair(marks, before + 1, now);
    }

    /// <summary>Discards the state of all targets except these.</summary>
    public void Keep(IReadOnlySet<string> keys)
    {
        foreach (var gone in _pairs.Keys.Where(key => !keys.Contains(key)).ToList())
        {
            _pairs.Remove(gone);
        }
    }

    private static TimeSpan Grace(RepairTarget target) =>
        target.Table.Options.GcGrace < DeletionRules.GraceMin ? DeletionRules.GraceMin : target.Table.Options.GcGrace;

    private sealed record Pair(PairMarks Marks, int Exchanges, TimeSpan At);
}

/// <summary>Two replicas' change marks for one table: numbers that change with every write (<see cref="TableMarks"/>).</summary>
internal sealed record PairMarks(long MyStart, long Mine, long TheirStart, long Theirs)
{
    /// <summary>Returns null unless both replicas report the table as idle.</summary>
    public static PairMarks? Of(uint table, TableMarks? mine, TableMarks? theirs) =>
        mine is not null && theirs is not null && mine.Tables.TryGetValue(table, out var my) && theirs.Tables.TryGetValue(table, out var their)
            ? new PairMarks(mine.Start, my, theirs.Start, their)
            : null;
}
