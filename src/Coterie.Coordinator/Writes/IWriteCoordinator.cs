using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Writes;

/// <summary>Coordinates writes: sends a mutation to all replicas at once, and completes when W of them have acknowledged it.</summary>
public interface IWriteCoordinator
{
    /// <summary>Writes one encoded mutation (<see cref="MutationWriter"/>), which must stay unchanged until this completes.</summary>
    ValueTask<WriteOutcome> WriteAsync(WriteRequest request);
}

/// <param name="Mutation">The encoded mutation. Its buffer may be reused once the call has completed.</param>
/// <param name="Timeout">How long to wait before reporting a timeout to the client.</param>
/// <param name="WantReport">Whether to collect a replica report.</param>
public readonly record struct WriteRequest(
    KeyspaceSchema Keyspace,
    TableSchema Table,
    Token Token,
    ReadOnlyMemory<byte> Mutation,
    ReplicaRequirement Requirement,
    TimeSpan Timeout,
    bool WantReport)
    : IRequest<WriteRequest>
{
    /// <summary>See <see cref="Model.Messages.RetryableWrite.IsOfRestore"/>. Leaderless keyspaces ignore it.</summary>
    public bool IsOfRestore { get; init; }

    /// <summary>Whether a node's clock assigned all the mutation's timestamps. If so, replicas report any greater node-assigned timestamp.</summary>
    public bool IsStampedByClock { get; init; }

    /// <summary>For a Paxos commit, the encoded proposal, which its voters record as decided. Empty for other writes.</summary>
    public ReadOnlyMemory<byte> Proposal { get; init; }

    /// <summary>Whether the mutation holds <see cref="Model.Counters.CounterIncrements"/>, which one replica turns into a write.</summary>
    public bool IsIncrement { get; init; }

    /// <summary>The client's idempotency id for a counter increment, which makes retries safe; null if there is none.</summary>
    public Guid? IncrementId { get; init; }

    /// <summary>Whether the local replica must acknowledge, whatever the others do. Ignored if this node has given up the range.</summary>
    public bool NeedsOwn { get; init; }

    /// <summary>Whether replicas that miss the write get no hints, because its sender repeats it until it succeeds.</summary>
    public bool LeavesNoHints { get; init; }

    public bool Needs(ReplicaGroup group) => group.Contains(Token);

    public WriteRequest In(TableSchema table) => this with { Table = table, Mutation = MutationWriter.In(table.StorageId, Mutation.Span) };
}

public readonly record struct WriteOutcome(RequestOutcome Outcome, ReplicaReport? Report) : IOutcome
{
    /// <summary>After a successful write with a node-assigned timestamp: the greatest node-assigned timestamp that a replica already had. Null if the write's
    /// own timestamp was greater than all of those.</summary>
    public WriteTimestamp? NewerStamp { get; init; }

    /// <summary>
    /// This outcome with Unavailable and Overloaded turned into Timeout. Those two promise that nothing was applied, which may be false
    /// after an earlier attempt or a write to another partition.
    /// </summary>
    public WriteOutcome AsPossiblyApplied => Outcome.Result is RequestResult.Unavailable or RequestResult.Overloaded
        ? this with { Outcome = Outcome with { Result = RequestResult.Timeout, Answered = 0 } }
        : this;
}
