using Coterie.Model.Consistency;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Writes;

/// <summary>Coordinates writes that depend on what is there: in leader-based keyspaces their leaders put them in order, in others the replicas of the partition agree on each.</summary>
public interface IConditionalWriteCoordinator
{
    ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request);
}

/// <summary>Decides on rows as they are: null if nothing is to be written; else the encoded mutation, which may be empty. Called again when they have changed.</summary>
public delegate ReadOnlyMemory<byte>? ConditionalDecision(IReadOnlyList<PartitionRows> rows);

/// <param name="Read">The rows that the decision is about: of one partition, in which it also writes.</param>
/// <param name="ExpectsNothing">It is to be written where nothing is, most likely. The decision must be possible on no rows.</param>
public readonly record struct ConditionalRequest(KeyspaceSchema Keyspace, TableSchema Table, ReadCommand Read, ConditionalDecision Decide, bool ExpectsNothing, TimeSpan Timeout)
    : IRequest<ConditionalRequest>
{
    /// <summary>In a leaderless keyspace: who has to agree, a majority of all replicas or of those in this data centre (SERIAL, LOCAL_SERIAL).</summary>
    public ReplicaRequirement Agreement { get; init; }

    /// <summary>The same: who must have the write before the client is told.</summary>
    public ReplicaRequirement Requirement { get; init; }

    /// <summary>In a leaderless keyspace: the decision chooses the mutation's timestamps itself, and they are not shifted.</summary>
    public bool KeepsTimestamps { get; init; }

    /// <summary>Awaited after each decision to write, before anybody is asked to. If it throws, the request ends with that, and an earlier attempt may still be applied.</summary>
    public Func<Task>? BeforeWrite { get; init; }

    public ConditionalRequest In(TableSchema table)
    {
        var decide = Decide;
        return this with
        {
            Table = table,
            Read = Read.In(table.StorageId),
            Decide = rows => decide(rows) is var mutation && mutation is { IsEmpty: false, Span: var bytes }
                ? new ReadOnlyMemory<byte>(MutationWriter.In(table.StorageId, bytes))
                : mutation,
        };
    }
}

/// <param name="IsApplied">If successful: whether the condition held, and everything has been written.</param>
/// <param name="Rows">If it did not hold: the rows as they were.</param>
public readonly record struct ConditionalOutcome(RequestOutcome Outcome, bool IsApplied, IReadOnlyList<PartitionRows> Rows) : IOutcome
{
    /// <summary>It has failed because its rows are more than a replica reads at once, and would fail again.</summary>
    public bool IsTooLarge { get; init; }
}
