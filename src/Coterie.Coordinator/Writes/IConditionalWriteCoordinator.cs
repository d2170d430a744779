using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Writes;

/// <summary>Coordinates conditional writes: through the Raft leader in leader-based keyspaces, and with Paxos in leaderless ones.</summary>
public interface IConditionalWriteCoordinator
{
    ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request);
}

/// <summary>
/// Evaluates a condition on the current rows. Returns the encoded mutation, which may be empty, or null if the condition fails. It is
/// called again if the rows change.
/// </summary>
public delegate ReadOnlyMemory<byte>? ConditionalDecision(IReadOnlyList<PartitionRows> rows);

/// <param name="Read">The read of the rows that the condition checks. The write goes to the same partition.</param>
/// <param name="ExpectsNothing">Whether the rows probably do not exist (IF NOT EXISTS). Decide must then accept an empty list.</param>
public readonly record struct ConditionalRequest(
    KeyspaceSchema Keyspace, TableSchema Table, ReadCommand Read, ConditionalDecision Decide, bool ExpectsNothing, TimeSpan Timeout)
    : IRequest<ConditionalRequest>
{
    /// <summary>The Paxos quorum in a leaderless keyspace: a majority of all replicas (SERIAL) or of local ones (LOCAL_SERIAL).</summary>
    public ReplicaRequirement SerialRequirement { get; init; }

    /// <summary>In a leaderless keyspace, the replicas that must acknowledge the commit before the client is answered.</summary>
    public ReplicaRequirement Requirement { get; init; }

    /// <summary>In a leaderless keyspace, whether the mutation keeps its own timestamps instead of having them shifted.</summary>
    public bool KeepsTimestamps { get; init; }

    /// <summary>In a leaderless keyspace, the timestamp that the client's driver would give a plain write now; null if none.</summary>
    public long? ClientTimestamp { get; init; }

    /// <summary>In a leaderless keyspace, how many timestamps stay unused above those that the mutation overwrites.</summary>
    public int TimestampGap { get; init; }

    /// <summary>
    /// Awaited after each decision to write, before the write is sent. An exception ends the request, although an earlier attempt may still
    /// be applied.
    /// </summary>
    public Func<Task>? BeforeWrite { get; init; }

    public bool Needs(ReplicaGroup group) => group.Contains(Read.Token);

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

/// <param name="IsApplied">On success, whether the condition held and the write was applied.</param>
/// <param name="Rows">The rows that were found, if the condition failed.</param>
public readonly record struct ConditionalOutcome(RequestOutcome Outcome, bool IsApplied, IReadOnlyList<PartitionRows> Rows) : IOutcome
{
    /// <summary>Whether it failed because the condition covers more rows than a replica reads at once. A retry would fail too.</summary>
    public bool IsTooLarge { get; init; }
}
