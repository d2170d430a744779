using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Reads;

/// <summary>
/// Coordinates reads: data from the fastest replica, digests from R − 1 others, and a speculative retry if one is slow. If digests differ,
/// it merges full rows from the R replicas and repairs them as the table's <see cref="ReadRepair"/> says. Scans read range by range, with
/// bounded parallelism.
/// </summary>
public interface IReadCoordinator
{
    ValueTask<ReadOutcome> ReadAsync(ReadRequest request);

    /// <summary>Tries to read several partitions with one message for each replica. It neither repairs nor reports a failure.</summary>
    /// <param name="request">The request for any of the commands.</param>
    /// <returns>Each command's outcome, or null where it needs <see cref="ReadAsync"/>. Empty if all such requests do.</returns>
    ValueTask<ReadOutcome?[]> TryReadManyAsync(ReadRequest request, IReadOnlyList<ReadCommand> commands) => new([]);
}

public readonly record struct ReadRequest(
    KeyspaceSchema Keyspace,
    TableSchema Table,
    ReadCommand Command,
    ReplicaRequirement Requirement,
    TimeSpan Timeout,
    bool WantReport)
    : IRequest<ReadRequest>
{
    /// <summary>In a leader-based keyspace, whether any replica may serve the read, as at ONE; otherwise the read is linearizable. The required reply count
    /// cannot show this, because QUORUM at replication factor 1 also requires one reply.</summary>
    public bool AnyReplica { get; init; }

    /// <summary>Whether this is a leaderless, single-partition read at (LOCAL_)SERIAL. It sees all decided conditional writes.</summary>
    public bool IsSerial { get; init; }

    /// <summary>
    /// Whether the result of a partition's read must include deletions and their timestamps. Otherwise it may have only live data.
    /// Dead rows do not count toward the limits; <see cref="ReadCommand.EndsAfterOnePage"/> bounds them.
    /// </summary>
    public bool WithDeletions { get; init; }

    /// <summary>If set, the read need only see what its level was certain to see this long ago (<see cref="OwnCopy"/>).</summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>Whether another read follows if this one fails, so that its failure is not counted.</summary>
    internal bool IsTentative { get; init; }

    public bool Needs(ReplicaGroup group) =>
        Command.PartitionKey is null ? group.Overlaps(Command.Token, Command.EndToken) : group.Contains(Command.Token);

    public ReadRequest In(TableSchema table) => this with { Table = table, Command = Command.In(table.StorageId) };
}

/// <param name="Partitions">The merged live rows, in token and then key order, up to the command's limit. Empty on failure.</param>
/// <param name="Exhausted">True if no more rows follow; false if a limit ended the read.</param>
public readonly record struct ReadOutcome(RequestOutcome Outcome, IReadOnlyList<PartitionRows> Partitions, bool Exhausted, ReplicaReport? Report) : IOutcome
{
    /// <summary>The resume point. It is boxed because it is large and rarely set, and every async state machine of a read embeds an outcome.</summary>
    private readonly object? _stoppedAfter;

    /// <summary>
    /// Where to resume a filtered read (<see cref="ReadCommand.Filters"/>) whose replicas used up their scan budget before finding enough
    /// rows. The client can be sent a partial page first.
    /// </summary>
    public ResumePoint? StoppedAfter { get => (ResumePoint?)_stoppedAfter; init => _stoppedAfter = value; }
}
