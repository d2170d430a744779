using Coterie.Model.Consistency;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Reads;

/// <summary>
/// Coordinates reads: data from the fastest replica, digests from R − 1 others, one more when one is slow; when digests differ, full rows
/// from the R, merged, repaired by the table's <see cref="ReadRepair"/>, answered. Token ranges go range by range, bounded in parallel.
/// </summary>
public interface IReadCoordinator
{
    ValueTask<ReadOutcome> ReadAsync(ReadRequest request);
}

public readonly record struct ReadRequest(
    KeyspaceSchema Keyspace,
    TableSchema Table,
    ReadCommand Command,
    ReplicaRequirement Requirement,
    TimeSpan Timeout,
    bool WantVote)
    : IRequest<ReadRequest>
{
    /// <summary>
    /// In a leader-based keyspace: the answer of any replica will do, as at ONE; else the read is linearizable. The requirement does not tell: a QUORUM of one replica is one, too.
    /// </summary>
    public bool AnyReplica { get; init; }

    /// <summary>In a leaderless keyspace: at SERIAL or LOCAL_SERIAL, of one partition. It finds every conditional write that was decided before.</summary>
    public bool IsSerial { get; init; }

    /// <summary>The rows are to show when something was deleted, too. Otherwise replicas may answer briefly, with only what lives.</summary>
    public bool WithDeletions { get; init; }

    public ReadRequest In(TableSchema table) => this with { Table = table, Command = Command.In(table.StorageId) };
}

/// <param name="Partitions">Reconciled: merged, shadowed, in token order (then key order), up to the command's limit of live rows; empty unless successful.</param>
/// <param name="Exhausted">True if there is nothing after what was returned; false if the limit ended it.</param>
public readonly record struct ReadOutcome(RequestOutcome Outcome, IReadOnlyList<PartitionRows> Partitions, bool Exhausted, Vote? Vote) : IOutcome
{
    /// <summary>Boxed, because it is large and rare, and every state machine of a read has room for an outcome.</summary>
    private readonly object? _stoppedAfter;

    /// <summary>
    /// Where the read goes on, if replicas have looked at all that they look at for one answer and found less than the limit: the client may hear something first. Only with <see cref="ReadCommand.Tests"/>.
    /// </summary>
    public ResumePoint? StoppedAfter { get => (ResumePoint?)_stoppedAfter; init => _stoppedAfter = value; }
}
