using Coterie.Model.Deletes;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Mutations;

/// <summary>The answer of <see cref="WriteRule"/>.</summary>
internal enum WriteVerdict : byte
{
    Allowed,

    /// <summary>The table is gone, or it is dropped and takes no rows of this origin.</summary>
    NoTable,

    /// <summary>This node does not hold the range, or the sender chose the replicas by an outdated epoch.</summary>
    Moved,

    /// <summary>This replica must recover its lost writes before it can tell whether the mutation is too old.</summary>
    Deferred,

    /// <summary>All copies of the range are lost. Its rows may still be put back, so it takes no others meanwhile.</summary>
    Lost,

    /// <summary>The mutation could bring back deleted data, and will never be allowed.</summary>
    TooOld,

    /// <summary>The repair could bring back deleted data. Its rows must be read again.</summary>
    OutdatedRepair,
}

/// <summary>Decides whether a replica may write rows to a leaderless table. Pure. See docs/decisions/0003-safe-deletes.md.</summary>
/// <remarks>
/// Only an answer on the writer loop is final. While rows are queued, a floor can rise, and a sweep, a range move or the removal of a
/// table can begin. The rows must be written before such an event, or be refused.
/// </remarks>
internal static class WriteRule
{
    /// <param name="now">This node's time, in Unix milliseconds.</param>
    public static WriteVerdict Decide(in RowOrigin origin, TableStatus table, in WriteBounds bounds, long now)
    {
        // Some rows are for a client that still waits. The others may have been acknowledged long ago: a dropped table takes them, since
        // it can be brought back.
        var isOfRunningRequest = origin.Kind is OriginKind.Write or OriginKind.ReadRepair;
        if (table == TableStatus.Gone || (isOfRunningRequest && table == TableStatus.Dropped))
        {
            return WriteVerdict.NoTable;
        }

        // A repeated proposal counts towards a majority, so it needs the current placement too. So does a replay, whose sender then deletes
        // what may be the only copy: it must know of the replicas that replace this one, since they may have finished copying.
        var needsPlacement = isOfRunningRequest || origin.Kind is OriginKind.RepeatedProposal or OriginKind.Replay;
        if (!bounds.HoldsRange || (needsPlacement && origin.Epoch < bounds.LeastPlaced))
        {
            return WriteVerdict.Moved;
        }

        if (bounds.IsLost && origin.Kind is OriginKind.Write or OriginKind.Replay)
        {
            return WriteVerdict.Lost;
        }

        if (bounds.Rules is not { } rules)
        {
            return WriteVerdict.Allowed;
        }

        return origin.Kind switch
        {
            OriginKind.Write => ByAge(origin.Time, rules, bounds, now),

            // A proposal that may have been chosen is accepted at any age, or its partition would be stuck. Its commit is judged again.
            OriginKind.RepeatedProposal => WriteVerdict.Allowed,

            // Expired cells can bring nothing back, and the write must still get its record in the table's feed.
            OriginKind.Replay or OriginKind.AcceptedCommit when rules.HasExpired(origin.Time, now) => WriteVerdict.Allowed,
            OriginKind.Replay => ByAge(origin.Time, rules, bounds, now),

            // A pending proposal holds the floors of exchanges back, so its age does not matter, even after a long outage.
            OriginKind.AcceptedCommit => MayResurrect(origin.Time, rules, bounds) ? WriteVerdict.TooOld : WriteVerdict.Allowed,

            // No floor has waited for this one here. It is refused even if it has expired: it may be a partition's last commit of any
            // age, which would repeat its record in the feed. That record comes from the replicas that accepted the proposal.
            OriginKind.OtherCommit => ByAge(origin.Time, rules, bounds, now),

            // The age of repaired rows is unknown, so the horizon under which they were read counts. A reset voids that horizon. For a
            // read repair it has raised LeastPlaced. A replica that has lost writes is refilled only by exchanges that know of the loss.
            OriginKind.ReadRepair => RepairVerdict(bounds.Group?.RefusesReadRepair(origin.Time) == true),
            OriginKind.Exchange => RepairVerdict(
                origin.Epoch < bounds.Reset.Epoch
                || bounds.Group?.RefusesRepair(origin.Time) == true
                || (bounds.State is { } state && origin.Incarnation != state.IncarnationOf(bounds.Self))),
            _ => throw new ArgumentOutOfRangeException(nameof(origin)),
        };
    }

    /// <summary>
    /// Judges a mutation by the floor and by this node's clock. After a reset, one from the future is refused too: the floor that kept it
    /// from outliving its tombstone is gone.
    /// </summary>
    private static WriteVerdict ByAge(CreationTime created, in DeletionRules rules, in WriteBounds bounds, long now)
    {
        if (bounds.Group is { } group && rules.MustWait(created, group, now))
        {
            return WriteVerdict.Deferred;
        }

        var isFromFuture = bounds.Reset.Epoch != Epoch.Zero && rules.IsFromFuture(created, now);
        return IsBelowBounds(created, rules, bounds) || rules.IsTooOld(created, now) || isFromFuture
            ? WriteVerdict.TooOld
            : WriteVerdict.Allowed;
    }

    /// <summary>Whether a tombstone that shadows the mutation may be gone from this replica.</summary>
    private static bool MayResurrect(CreationTime created, in DeletionRules rules, in WriteBounds bounds) =>
        IsBelowBounds(created, rules, bounds)
        && (created.CompareTo(bounds.Reset.Floor) < 0 || rules.MayBeSwept(created, bounds.Group?.Horizon ?? default));

    /// <summary>Whether the floor, or an early or timed horizon, has passed the mutation.</summary>
    private static bool IsBelowBounds(CreationTime created, in DeletionRules rules, in WriteBounds bounds) =>
        created.CompareTo(bounds.Floor) < 0 || (bounds.Group is { } group && rules.IsBehindHorizon(created, group));

    private static WriteVerdict RepairVerdict(bool isOutdated) => isOutdated ? WriteVerdict.OutdatedRepair : WriteVerdict.Allowed;
}
