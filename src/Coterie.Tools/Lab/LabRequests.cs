namespace Coterie.Tools.Lab;

/// <summary>Counts the reads and writes of one stream, and those that failed. A write with an unknown outcome counts as failed.</summary>
/// <param name="FailedElsewhere">The failed requests that did not end with an error from the faulty node.</param>
/// <param name="FailedLate">Of those, the ones that were due <see cref="DetectionTime"/> or more after the latest fault began.</param>
public sealed record LabRequests(int Writes, int Reads, int FailedWrites, int FailedReads, int FailedElsewhere, int FailedLate)
{
    /// <summary>The time that a cluster may take to notice a fault.</summary>
    public static readonly TimeSpan DetectionTime = TimeSpan.FromSeconds(5);

    public static LabRequests Of(IReadOnlyList<LabWrite> writes, IReadOnlyList<LabWrite> reads, IReadOnlyList<LabRound> faults)
    {
        var (elsewhere, late) = (0, 0);
        foreach (var request in writes.Concat(reads).Where(HasFailed))
        {
            var latest = faults.Where(fault => fault.From <= request.Ended).Cast<LabRound?>().LastOrDefault();
            if (latest is null || request.FailedAt != latest.Value.Node)
            {
                elsewhere++;
                late += request.Due >= latest?.From + DetectionTime ? 1 : 0;
            }
        }

        return new LabRequests(writes.Count, reads.Count, writes.Count(HasFailed), reads.Count(HasFailed), elsewhere, late);
    }

    private static bool HasFailed(LabWrite request) => request.Outcome != LabOutcome.Acknowledged;
}
