using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>
/// The time bounds for safe tombstone GC in one table: the maximum age of an arriving mutation, and how far a repair exchange's cut (the
/// time up to which two replicas have the same deletions) lags behind its start. Pure. See docs/decisions/0003-safe-deletes.md.
/// </summary>
/// <remarks>
/// Clocks of connected nodes differ by at most <c>skewMax</c>. A healthy coordinator may be that far behind, so the maximum age includes
/// one skew. A mutation created, by any clock, before a deletion that precedes a cut must be too old for every floor and every clock. That
/// takes two more skews: one between coordinators, and one between a replica and the node that drives the exchange.
/// </remarks>
public readonly record struct DeletionRules
{
    /// <summary>The minimum grace period, whatever the table's option says, so that writes in flight can arrive.</summary>
    public static TimeSpan GraceMin => TimeSpan.FromMinutes(1);

    /// <summary>A cut is rounded down to a multiple of its lag divided by this number.</summary>
    private const int StepsBehind = 4;

    private readonly long _skewMaxMilliseconds;

    public DeletionRules(TimeSpan grace, TimeSpan skewMax)
    {
        Check.Request(skewMax >= TimeSpan.Zero);
        _skewMaxMilliseconds = (long)skewMax.TotalMilliseconds;
        AgeMaxMilliseconds = (long)(grace < GraceMin ? GraceMin : grace).TotalMilliseconds + _skewMaxMilliseconds;
    }

    /// <summary>A mutation older than this, by the receiver's clock, is rejected.</summary>
    public long AgeMaxMilliseconds { get; }

    /// <summary>The floor (oldest accepted mutation creation time) that both replicas set when a repair exchange begins.</summary>
    public CreationTime FloorOf(CreationTime begun) => new(Math.Max(0, begun.Milliseconds - AgeMaxMilliseconds));

    /// <summary>
    /// The replica pair's cut once the repair exchange has finished. It rises in steps, because a sweep also reads rows that are too recent
    /// to remove: sweeping after every exchange would read an expiring row many times.
    /// </summary>
    public CreationTime CutOf(CreationTime begun)
    {
        var behind = AgeMaxMilliseconds + (2 * _skewMaxMilliseconds);
        var cut = Math.Max(0, begun.Milliseconds - behind);
        return new CreationTime(cut - (cut % Math.Max(1, behind / StepsBehind)));
    }

    public bool IsTooOld(CreationTime created, long nowMilliseconds) => nowMilliseconds - created.Milliseconds > AgeMaxMilliseconds;
}
