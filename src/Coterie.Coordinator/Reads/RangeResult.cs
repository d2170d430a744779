using Coterie.Model.Reads;

namespace Coterie.Coordinator.Reads;

/// <summary>The result of reading one range.</summary>
/// <param name="Partitions">Complete up to <paramref name="StoppedAfter"/>: so far, every replica that was read has sent all it has.</param>
/// <param name="StoppedAfter">Where the first replica stopped; null: none did before the end.</param>
/// <param name="Reconciled">The replicas differed, and their rows were merged.</param>
internal readonly record struct RangeResult(RequestOutcome Outcome, IReadOnlyList<PartitionRows> Partitions, ResumePoint? StoppedAfter, bool Reconciled)
{
    /// <summary>It has failed because a replica refused its repair, also of rows that were read again.</summary>
    public bool WasRefused { get; init; }

    public static RangeResult Failed(RequestOutcome outcome) => new(outcome, [], null, false);
}
