using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Writes;

/// <summary>Coordinates writes: asks all replicas at once, answers at W. The decisions are those of the write core; this shell sends and waits.</summary>
public interface IWriteCoordinator
{
    /// <summary>Writes one encoded mutation (<see cref="MutationWriter"/>), which must stay unchanged until this completes.</summary>
    ValueTask<WriteOutcome> WriteAsync(WriteRequest request);
}

/// <param name="Mutation">Copied to every replica; free to be reused when the call has completed.</param>
/// <param name="Timeout">After which the client is told that it timed out.</param>
/// <param name="WantVote">Whether to keep who answered when.</param>
public readonly record struct WriteRequest(
    KeyspaceSchema Keyspace,
    TableSchema Table,
    Token Token,
    ReadOnlyMemory<byte> Mutation,
    ReplicaRequirement Requirement,
    TimeSpan Timeout,
    bool WantVote)
    : IRequest<WriteRequest>
{
    /// <summary>Whether a node's clock has stamped all of it. Then replicas say whether they have had a greater stamp of that kind.</summary>
    public bool IsStampedByClock { get; init; }

    /// <summary>The encoded decree that the mutation is from, if the partition's replicas have agreed on it: they remember that it is decided. Else empty.</summary>
    public ReadOnlyMemory<byte> Decree { get; init; }

    /// <summary>Whether it is added to counters (<see cref="Model.Counters.CounterIncrements"/>): a replica makes the mutation that is written.</summary>
    public bool IsIncrement { get; init; }

    /// <summary>The client's id of an increment, which it may ask for again with it; null: none.</summary>
    public Guid? IncrementId { get; init; }

    /// <summary>Whether this node's own replica must have it, whoever else has it; unless this node has given the range away.</summary>
    public bool NeedsOwn { get; init; }

    public WriteRequest In(TableSchema table) => this with { Table = table, Mutation = MutationWriter.In(table.StorageId, Mutation.Span) };
}

public readonly record struct WriteOutcome(RequestOutcome Outcome, Vote? Vote) : IOutcome
{
    /// <summary>Of a write that a node's clock has stamped, and that has succeeded: the greatest such stamp that a replica had before, if it is not less than the write's own. Null: none.</summary>
    public WriteTimestamp? NewerStamp { get; init; }

    /// <summary>
    /// What is to be told where something has been applied all the same, for another partition or at an earlier attempt: "unavailable" and "overloaded" promise that nothing was, and a
    /// timeout promises nothing.
    /// </summary>
    public WriteOutcome WithoutPromise => Outcome.Result is RequestResult.Unavailable or RequestResult.Overloaded
        ? this with { Outcome = Outcome with { Result = RequestResult.Timeout, Answered = 0 } }
        : this;
}
