namespace Coterie.Repair.Schedule;

/// <summary>The background comparisons whose end has not been recorded yet, and the rules for starting another beside them.</summary>
/// <remarks>
/// Comparisons that a range move waits for are not throttled, and background repair never delays them. If their peer is in this data
/// centre, they run one at a time, which leaves processors and disks to clients. If it is in another data centre, they mostly wait for
/// round trips, so several run at once.
/// </remarks>
internal sealed class RunningComparisons
{
    private const int RunningMax = 4;
    private const int FarMax = 16;
    private const int FarBackgroundMax = 8;

    /// <summary>
    /// The most copies of rows from other data centres that run at once. The pages of each can take a quarter as
    /// much memory as the block cache.
    /// </summary>
    private const int FarCopiesMax = 2;

    private readonly List<Comparison> _all = [];

    /// <summary>
    /// The number of running comparisons. A range move's comparisons with other data centres are not counted, because they
    /// take little of this node's time.
    /// </summary>
    public int Count => _all.Count(static running => running.Class is not { IsAwaited: true, IsFar: true });

    public IEnumerable<Task> Tasks => _all.Select(static comparison => comparison.Task);

    private bool HasNear => _all.Exists(static running => running.Class is { IsAwaited: true, IsFar: false });

    public void Add(Comparison comparison) => _all.Add(comparison);

    /// <summary>Removes and returns a comparison that has ended; null if none has.</summary>
    public Comparison? TakeEnded() =>
        _all.Find(static comparison => comparison.Task.IsCompleted) is { } ended && _all.Remove(ended) ? ended : null;

    public bool HasRoomFor(TargetClass kind) => kind switch
    {
        { IsAwaited: false, IsFar: false } => _all.Count(static running => !running.Class.IsFar) < RunningMax,
        { IsAwaited: false } => _all.Count(static running => running.Class is { IsAwaited: false, IsFar: true }) < FarBackgroundMax,
        { IsFar: false } => !HasNear,

        // Do not copy rows from another data centre just because a comparison within this one is running, if a
        // replica here has the rows too.
        { IsCopy: true, HasNearSource: true } when HasNear => false,
        { IsCopy: true } => _all.Count(static running => running.Class is { IsAwaited: true, IsFar: true, IsCopy: true }) < FarCopiesMax,
        _ => _all.Count(static running => running.Class is { IsAwaited: true, IsFar: true }) < FarMax,
    };

    /// <summary>
    /// Whether the target conflicts with no running comparison. A range move compares the same rows with one peer at a time, since each
    /// result decides what else the move needs. Outside a move, a table has one comparison at a time, except that comparisons of different
    /// ranges may overlap if one of the peers is in another data centre.
    /// </summary>
    public bool Admits(RepairTarget target, TargetClass kind) => !_all.Exists(running =>
        !kind.IsAwaited && !kind.IsFar && !running.Class.IsFar ? running.Target.Table.StorageId == target.Table.StorageId
        : !kind.IsAwaited ? running.Target.TableRanges == target.TableRanges
        : running.Class.IsAwaited ? running.Target.TableRanges == target.TableRanges
        : running.Target.Key == target.Key);
}

/// <param name="Class">The target's class when the comparison started.</param>
internal sealed record Comparison(RepairTarget Target, TargetClass Class, PairMarks? MarksBefore, RepairPart Part, Task Task);
