using Coterie.Model.Time;

namespace Coterie.Replica.Mutations;

/// <summary>
/// Bounds on the node-assigned timestamps of one table's rows on this replica, in microseconds. They only rise, on the writer loop.
/// </summary>
/// <param name="stored">The ceiling that the store already has.</param>
internal sealed class StampCeiling(long stored)
{
    /// <summary>The margin by which the ceiling is set above a timestamp, so that it need not be written to disk for every write.</summary>
    private static readonly long Step = (long)TimeSpan.FromSeconds(3).TotalMicroseconds;

    private long _greatest = stored;
    private long _ceiling = stored;

    /// <summary>
    /// An upper bound on the timestamps that <see cref="ClockStamps"/> does not track per row: those from before this node's
    /// start, and those of copied rows.
    /// </summary>
    public long Floor { get; private set; } = stored;

    /// <summary>The lowest known bound on all the timestamps. Thread-safe.</summary>
    public long Greatest => Volatile.Read(ref _greatest);

    /// <summary>The value to store. Thread-safe.</summary>
    public long Ceiling => Volatile.Read(ref _ceiling);

    /// <summary>The highest ceiling that is known to be on disk.</summary>
    public long Durable { get; private set; } = stored;

    /// <summary>Records a write's timestamp. Returns true if <see cref="Ceiling"/> must be stored with the write.</summary>
    public bool Take(long stamp) => Cover(stamp, stamp > Durable ? new WriteTimestamp(stamp).Plus(Step).Microseconds : 0);

    /// <summary>Records a bound on the timestamps of copied rows. Returns true if <see cref="Ceiling"/> must be stored.</summary>
    public bool Adopt(long bound)
    {
        Floor = Math.Max(Floor, bound);
        return Cover(bound, bound);
    }

    public void MadeDurable(long ceiling) => Durable = Math.Max(Durable, ceiling);

    private bool Cover(long stamp, long ceiling)
    {
        Volatile.Write(ref _greatest, Math.Max(_greatest, stamp));
        Volatile.Write(ref _ceiling, Math.Max(_ceiling, ceiling));
        return stamp > Durable;
    }
}

/// <summary>A ceiling that was added to a batch. The default value stands for none.</summary>
public readonly struct PendingCeiling
{
    private readonly StampCeiling? _bounds;
    private readonly long _ceiling;

    internal PendingCeiling(StampCeiling bounds) => (_bounds, _ceiling) = (bounds, bounds.Ceiling);

    /// <summary>Reports that the batch is durable. Call it on the writer loop.</summary>
    public void MadeDurable() => _bounds?.MadeDurable(_ceiling);
}
