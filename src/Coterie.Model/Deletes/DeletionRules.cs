using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>The time bounds for safe tombstone GC in one table: the maximum age of an arriving mutation, and how far a repair exchange's cut (the time up to
/// which two replicas have the same deletions) lags behind the exchange's start. Pure. See docs/decisions/0003-safe-deletes.md.</summary>
/// <remarks>Clocks of connected nodes differ by at most <c>skewMax</c>. The maximum age includes one <c>skewMax</c>, because a healthy coordinator's clock may
/// be that far behind. Once a deletion is older than a cut, every replica must reject all mutations that were created before that deletion, whichever clock
/// dated them. So the cut lags by two more: one for the skew between the two coordinators, and one for the skew between a replica and the node that drives the
/// exchange.</remarks>
public readonly record struct DeletionRules
{
    /// <summary>The minimum grace period, whatever the table's option says, so that writes in flight can arrive.</summary>
    public static TimeSpan GraceMin => TimeSpan.FromMinutes(1);

    /// <summary><see cref="CutOf"/> rounds its result down to whole steps. A step is the result's lag behind the exchange, divided by this.</summary>
    private const int StepsBehind = 4;

    /// <summary>An <see cref="Early"/> step is the default TTL divided by this. A sweep then reads nine rows to remove one.</summary>
    private const int StepsPerTimeToLive = 8;

    /// <summary>The tolerance with which another node's times are checked against this node's time.</summary>
    private static long MarginMilliseconds => (long)GraceMin.TotalMilliseconds / 2;

    private readonly long _skewMaxMilliseconds;

    public DeletionRules(TimeSpan grace, TimeSpan skewMax)
    {
        Check.Request(skewMax >= TimeSpan.Zero);
        _skewMaxMilliseconds = (long)skewMax.TotalMilliseconds;
        AgeMaxMilliseconds = (long)(grace < GraceMin ? GraceMin : grace).TotalMilliseconds + _skewMaxMilliseconds;
    }

    /// <summary>A mutation older than this, by the receiver's clock, is rejected.</summary>
    public long AgeMaxMilliseconds { get; private init; }

    /// <summary>
    /// The rules of an early exchange, which has the minimum grace period. Its driver must know that no member holds a hint or a logged
    /// batch from before its floor. See docs/decisions/0038-expired-data.md.
    /// </summary>
    public DeletionRules Early =>
        this with { IsEarly = true, AgeMaxMilliseconds = (long)GraceMin.TotalMilliseconds + _skewMaxMilliseconds };

    public bool IsEarly { get; private init; }

    /// <summary>Whether the table may have had early exchanges. The maximum age then does not keep mutations above the horizon.</summary>
    public bool HasEarlyCuts => EarlyStepMilliseconds > 0;

    private long EarlyStepMilliseconds { get; init; }

    /// <summary>Whether time alone moves the table's horizon, because no cell outlives its <c>max_ttl</c>.</summary>
    public bool IsTimed => MaxTimeToLiveMilliseconds > 0;

    /// <summary>The table's <c>max_ttl</c>, but at least the minimum grace period; 0 if it has none.</summary>
    private long MaxTimeToLiveMilliseconds { get; init; }

    /// <summary>How far a cut lags behind its exchange, before it is rounded.</summary>
    private long LagMilliseconds => AgeMaxMilliseconds + RetryMilliseconds + (2 * _skewMaxMilliseconds);

    private long StepMilliseconds => Math.Max(LagMilliseconds / StepsBehind, Math.Max(1, EarlyStepMilliseconds));

    /// <summary>How long after a deletion a mutation may be created that the deletion must still shadow.</summary>
    private long RetryMilliseconds { get; init; }

    /// <summary>
    /// The rules of a table. In an <see cref="AddWins"/> table, a deletion must also shadow an insert that is retried up to a grace period
    /// later. That retry may wait in a hint for the maximum age, so the cut lags by a second grace period.
    /// </summary>
    public static DeletionRules Of(TableSchema table, TimeSpan skewMax)
    {
        var maxTtl = table.Options.MaxTimeToLiveSeconds * 1000L;
        var rules = new DeletionRules(table.Options.GcGrace, skewMax)
        {
            MaxTimeToLiveMilliseconds = maxTtl == 0 ? 0 : Math.Max(maxTtl, (long)GraceMin.TotalMilliseconds),
        };
        var earlyStep = Math.Min(rules.StepMilliseconds, (long)EarlyStepOf(table.Options).TotalMilliseconds);
        return table.IsAddWins ? rules with { RetryMilliseconds = rules.AgeMaxMilliseconds - rules._skewMaxMilliseconds }
            : table.Options.SweepExpired == ExpirySweep.Unset ? rules
            : rules with { EarlyStepMilliseconds = earlyStep };
    }

    /// <summary>The intended time between two early sweeps. Without a default TTL, rows are assumed to live for a day.</summary>
    public static TimeSpan EarlyStepOf(TableOptions table) =>
        TimeSpan.FromSeconds(table.DefaultTimeToLiveSeconds is > 0 and var seconds ? seconds : TimeSpan.SecondsPerDay) / StepsPerTimeToLive;

    /// <summary>
    /// The creation time to store in a new tombstone. An early horizon does not lag by the grace period, so the tombstone is postdated by
    /// it instead, but by no more than a <c>max_ttl</c>. A later date is always safe: it only delays the sweep.
    /// </summary>
    /// <param name="insertSeconds">The TTL of an INSERT, whose nulls and collection deletions leave with its values; otherwise 0.</param>
    public static CreationTime TombstoneDate(TableOptions table, CreationTime created, int insertSeconds)
    {
        if (table.SweepExpired != ExpirySweep.Early)
        {
            return created;
        }

        var delay = Math.Max(0, (long)(table.GcGrace - GraceMin).TotalMilliseconds);
        var limitSeconds = insertSeconds > 0 ? insertSeconds : table.MaxTimeToLiveSeconds;
        return new CreationTime(created.Milliseconds + (limitSeconds > 0 ? Math.Min(delay, limitSeconds * 1000L) : delay));
    }

    /// <summary>The floor (oldest accepted mutation creation time) that both replicas set when a repair exchange begins.</summary>
    public CreationTime FloorOf(CreationTime begun) => new(Math.Max(0, begun.Milliseconds - AgeMaxMilliseconds));

    /// <summary>
    /// The floor that all replicas had when this horizon arose, at least. It exceeds <see cref="FloorOf"/> if the grace period has been
    /// raised since. It is never above the floor of the shortest grace period, whatever clock has set the horizon.
    /// </summary>
    public CreationTime FloorAbove(CreationTime horizon, CreationTime begun) => horizon == default
        ? default
        : new(Math.Min(horizon.Milliseconds + (2 * _skewMaxMilliseconds), Early.FloorOf(begun).Milliseconds));

    /// <summary>Returns the cut that a finished repair exchange gives its two replicas: the time up to which both have the same deletions. The time is rounded
    /// down to coarse steps, so that sweeps run less often. A sweep also reads rows that are too recent to remove, so sweeping after every exchange would read
    /// an expiring row many times.</summary>
    public CreationTime CutOf(CreationTime begun)
    {
        var cut = Math.Max(0, begun.Milliseconds - LagMilliseconds);
        return new CreationTime(cut - (cut % StepMilliseconds));
    }

    /// <summary>
    /// The horizon that time alone gives a table with <c>max_ttl</c>, and its floor. Whatever an older deletion shadows has expired by
    /// every node's clock. They rise in the steps of an early cut.
    /// </summary>
    /// <remarks>
    /// The horizon lags by four skews. Two separate it from the floor, as after an exchange. The third is part of <see cref="HasExpired"/>.
    /// The fourth makes that true for every mutation below the floor, even on a replica whose clock is behind.
    /// </remarks>
    public (CreationTime Horizon, CreationTime Floor) BoundsByTime(CreationTime now)
    {
        Check.Request(IsTimed);
        var step = Math.Max(MaxTimeToLiveMilliseconds / StepsPerTimeToLive, Early.LagMilliseconds / StepsBehind);
        var latest = Math.Max(0, now.Milliseconds - MaxTimeToLiveMilliseconds - (4 * _skewMaxMilliseconds));
        var horizon = latest - (latest % step);
        return horizon == 0 ? default : (new CreationTime(horizon), new CreationTime(horizon + (2 * _skewMaxMilliseconds)));
    }

    /// <summary>Whether the table has a <c>max_ttl</c>, and all cells of the mutation have expired by every node's clock.</summary>
    public bool HasExpired(CreationTime created, long nowMilliseconds) =>
        IsTimed && nowMilliseconds - created.Milliseconds >= MaxTimeToLiveMilliseconds + _skewMaxMilliseconds;

    /// <summary>Whether a horizon can pass mutations that are not yet too old by their age.</summary>
    public bool SweepsBeforeGrace => HasEarlyCuts || IsTimed;

    public bool IsTooOld(CreationTime created, long nowMilliseconds) => nowMilliseconds - created.Milliseconds > AgeMaxMilliseconds;

    /// <summary>
    /// Whether an early or timed horizon rules a mutation out. The floor does so too, unless it was lost with the store, or the horizon
    /// was adopted from another replica.
    /// </summary>
    public bool IsBehindHorizon(CreationTime created, GroupDeletes group) =>
        SweepsBeforeGrace && group.Horizon != default && MayBeSwept(created, group.Horizon);

    /// <summary>Whether a mutation may be behind an early horizon that this replica has lost, or has not received yet.</summary>
    public bool MustWait(CreationTime created, GroupDeletes group, long nowMilliseconds) =>
        HasEarlyCuts && group.IsIncomplete && Early.IsTooOld(created, nowMilliseconds);

    /// <summary>Whether a mutation is dated later than any healthy coordinator's clock.</summary>
    public bool IsFromFuture(CreationTime created, long nowMilliseconds) =>
        created.Milliseconds - nowMilliseconds > _skewMaxMilliseconds + MarginMilliseconds;

    /// <summary>Whether a floor, cut or horizon would reach writes that are still in transit. Healthy clocks never set one.</summary>
    public static bool IsAhead(CreationTime bound, long nowMilliseconds) =>
        bound.Milliseconds > Math.Max(0, nowMilliseconds - MarginMilliseconds);

    /// <summary>Whether the horizon may cover a tombstone that shadows a mutation created at this time.</summary>
    public bool MayBeSwept(CreationTime created, CreationTime horizon) =>
        horizon.Milliseconds > created.Milliseconds - RetryMilliseconds - (2 * _skewMaxMilliseconds);
}
