using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Model.Messages;
using Coterie.Model.Time;

namespace Coterie.Server.Cql.Execution;

/// <summary>Combines the outcomes of a non-atomic write to several partitions. Normally the first failure is reported.</summary>
/// <remarks>
/// Unavailable guarantees that nothing was applied. If one partition had too few replicas but another's write was sent, that would be
/// false, so the client gets a timeout instead, which guarantees nothing.
/// </remarks>
internal static class CombinedOutcome
{
    /// <summary>The successful outcome of a statement that writes nothing, such as the deletion of an empty range.</summary>
    private static readonly WriteOutcome Nothing = new(new RequestOutcome(RequestResult.Success, 0, 0, 0, DataPresent: false), null);

    /// <param name="outcomes">The outcome for each partition.</param>
    public static WriteOutcome Of(IReadOnlyList<WriteOutcome> outcomes)
    {
        if (outcomes.Count == 0)
        {
            return Nothing;
        }

        WriteOutcome? unavailable = null;
        var sent = 0;
        foreach (var outcome in outcomes)
        {
            if (outcome.Outcome.Result == RequestResult.Unavailable || outcome.Outcome == RequestOutcome.NoRoomForId)
            {
                unavailable ??= outcome;
            }
            else if (!outcome.Outcome.IsSuccess)
            {
                return outcome;
            }
            else
            {
                sent++;
            }
        }

        return unavailable is not { } failed ? Joined(outcomes)
            : sent == 0 ? failed
            : failed.AsPossiblyApplied;
    }

    /// <summary>Merges successful outcomes. Replica reports are merged only if requested, which is rare.</summary>
    private static WriteOutcome Joined(IReadOnlyList<WriteOutcome> outcomes)
    {
        WriteTimestamp? newer = null;
        foreach (var outcome in outcomes)
        {
            newer = StampedWrites.Greater(newer, outcome.NewerStamp);
        }

        var report = outcomes[0].Report is null ? null : ReplicaReport.Join([.. outcomes.Select(static outcome => outcome.Report)]);
        return outcomes[0] with { Report = report, NewerStamp = newer };
    }
}
