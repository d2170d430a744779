using Coterie.Model.Reads;

namespace Coterie.Coordinator.Reads;

/// <summary>The result of reading one range.</summary>
/// <param name="Partitions">The rows up to <paramref name="StoppedAfter"/>. Up to that point, every queried replica sent all its rows.</param>
/// <param name="StoppedAfter">The earliest point at which a replica stopped; null if all reached the end.</param>
/// <param name="Reconciled">Whether the replicas differed and their rows were merged.</param>
internal readonly record struct RangeResult(RequestOutcome Outcome, IReadOnlyList<PartitionRows> Partitions, ResumePoint? StoppedAfter, bool Reconciled)
{
    /// <summary>Whether the read failed because a replica refused the read repair, even after the rows were read again.</summary>
    public bool WasRefused { get; init; }

    public static RangeResult Failed(RequestOutcome outcome) => new(outcome, [], null, false);
}
