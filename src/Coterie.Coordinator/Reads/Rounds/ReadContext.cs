using Coterie.Model.Consistency;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>The state shared by all rounds of one client read.</summary>
/// <param name="Deadline">When the read times out, as a timestamp of the time provider.</param>
internal readonly record struct ReadContext(
    KeyspaceSchema Keyspace,
    TableSchema Table,
    ReplicaRequirement Requirement,
    TimeSpan Timeout,
    long Deadline,
    ReplicaReportBuilder? Report)
{
    /// <summary>The epoch of the metadata from which the replicas were chosen.</summary>
    public Epoch Placed { get; init; }

    /// <summary>Whether this read is already a retry. If its range moves again, it reports Moved to the caller instead of retrying.</summary>
    public bool IsRetry { get; init; }

    /// <inheritdoc cref="ReadRequest.IsTentative"/>
    public bool IsTentative { get; init; }

    /// <summary>The id of the snapshot that each replica holds for the current comparison, or null.</summary>
    public Guid? Snapshot { get; init; }

    /// <summary>See <see cref="ReadRequest.WithDeletions"/>.</summary>
    public bool WithDeletions { get; init; }
}
