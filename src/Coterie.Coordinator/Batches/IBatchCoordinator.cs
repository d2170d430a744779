using Coterie.Coordinator.Writes;

namespace Coterie.Coordinator.Batches;

/// <summary>Coordinates logged batches over several partitions: eventually all of a batch is applied, or none of it is.</summary>
public interface IBatchCoordinator
{
    /// <summary>Writes the mutations, which must stay unchanged until this completes.</summary>
    /// <exception cref="Model.OverLimitException">The batch exceeds the size limit. Nothing was sent.</exception>
    ValueTask<BatchOutcome> WriteAsync(IReadOnlyList<WriteRequest> requests, TimeSpan timeout);
}

/// <param name="Stored">
/// True if the batch was stored; the outcomes are then those of its writes. False if it could not be made durable, and no write was sent.
/// Null if too few replicas are alive to try; the only outcome is then Unavailable, and nothing was applied.
/// </param>
public readonly record struct BatchOutcome(bool? Stored, IReadOnlyList<WriteOutcome> Outcomes);
