using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Reads;

/// <summary>What all rounds of one client's read have in common.</summary>
/// <param name="Deadline">A timestamp of the time provider, after which the client is told that it timed out.</param>
internal readonly record struct ReadContext(
    KeyspaceSchema Keyspace,
    TableSchema Table,
    ReplicaRequirement Requirement,
    TimeSpan Timeout,
    long Deadline,
    VoteBuilder? Vote)
{
    /// <summary>The epoch by which the replicas were chosen.</summary>
    public Epoch Placed { get; init; }

    /// <summary>Whoever has begun it makes it again, if the range has moved.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>See <see cref="ReadRequest.WithDeletions"/>.</summary>
    public bool WithDeletions { get; init; }
}
