using Coterie.Cluster;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Server.Services;

namespace Coterie.Server.Feeds;

/// <summary>Reads and writes a feed's hidden tables through the ordinary coordinators, at QUORUM unless a read has a client's level.</summary>
internal sealed class FeedRows(ExecutionServices services, KeyspaceSchema keyspace, Feed feed)
{
    private readonly ReplicaRequirement _quorum = Requirements.Of(keyspace, services.LocalDatacenter)[(int)ConsistencyLevel.Quorum];

    public Feed Feed => feed;

    public bool IsLeaderBased => keyspace.IsLeaderBased;

    public ClusterContext Cluster => services.Cluster;

    public ReplicaRequirement Quorum => _quorum;

    public TimeProvider Time => services.Time;

    public CreationTime Now => new(services.Time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>The time against which records expire.</summary>
    public long NowSeconds => (services.ExpiryTime ?? services.Time).GetUtcNow().ToUnixTimeSeconds();

    /// <summary>The value of a row of either table; null if it is deleted or has expired.</summary>
    public ReadOnlyMemory<byte>? ValueOf(RowEntry entry)
    {
        var row = new RowReader(entry.Row.Span);
        return row.MoveNext() && row.Cell.IsLive(NowSeconds) && entry.Row.Span.Overlaps(row.Cell.Value, out var at)
            ? entry.Row.Slice(at, row.Cell.Value.Length)
            : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Rows can have megabytes, so the command may return fewer than the limit although there are more.</summary>
    public ReadCommand CommandOf(TableSchema table, ReadOnlyMemory<byte> partitionKey, IReadOnlyList<RowSlice> slices, int limit, bool isLiveOnly = false) => new()
    {
        Table = table.StorageId,
        NowSeconds = NowSeconds,
        PartitionKey = partitionKey,
        Token = Partitioner.TokenOf(partitionKey.Span),
        Slices = slices,
        Limit = limit,
        IsLiveOnly = isLiveOnly,
        EndsAfterOnePage = true,
    };

    /// <param name="client">The client's read whose consistency level applies; null for QUORUM.</param>
    /// <param name="withDeletions">Whether deleted rows are returned too.</param>
    public ValueTask<ReadOutcome> ReadAsync(TableSchema table, ReadCommand command, ReadRequest? client = null, bool withDeletions = false) =>
        services.Coordinators.Reads.ReadAsync(RequestOf(table, command, client, withDeletions));

    /// <summary>Reads several partitions at once, in as few messages as possible.</summary>
    public async Task<ReadOutcome[]> ReadAllAsync(TableSchema table, ReadCommand[] commands, bool withDeletions)
    {
        var known = await services.Coordinators.Reads.TryReadManyAsync(RequestOf(table, commands[0], null, withDeletions), commands);
        return await Task.WhenAll(commands.Select((command, i) => known.ElementAtOrDefault(i) is { } outcome
            ? Task.FromResult(outcome)
            : ReadAsync(table, command, null, withDeletions).AsTask()));
    }

    /// <exception cref="FeedUnavailableException">The write may not be on a majority.</exception>
    public async Task WriteAsync(TableSchema table, Token token, ReadOnlyMemory<byte> mutation) =>
        FeedUnavailableException.ThrowUnlessSuccess(await TryWriteAsync(table, token, mutation));

    public async Task<RequestOutcome> TryWriteAsync(TableSchema table, Token token, ReadOnlyMemory<byte> mutation)
    {
        var request = new WriteRequest(keyspace, table, token, mutation, _quorum, services.Timeouts.WriteOf(mutation.Length), WantReport: false);
        return (await services.Coordinators.Writes.WriteAsync(request)).Outcome;
    }

    /// <summary>Sends a pending write to its table again. Returns whether a majority has it now.</summary>
    /// <remarks>It keeps its creation time. With a new one, it could bring back a row whose tombstone has been swept.</remarks>
    public async Task<bool> ResendAsync(ReadOnlyMemory<byte> write)
    {
        var (token, timeout) = (new MutationReader(write.Span).Token, services.Timeouts.WriteOf(write.Length));
        var mutation = MutationWriter.Unmarked(write.Span);
        var request = new WriteRequest(keyspace, feed.Table, token, mutation, _quorum, timeout, WantReport: false) { LeavesNoHints = true };
        return (await services.Coordinators.Writes.WriteAsync(request)).Outcome.IsSuccess;
    }

    /// <summary>Writes to the log if the rows that are read are as expected.</summary>
    /// <exception cref="FeedUnavailableException">The outcome is not known.</exception>
    public async Task<bool> WriteIfAsync(ReadCommand read, Func<IReadOnlyList<PartitionRows>, bool> isExpected, ReadOnlyMemory<byte> mutation)
    {
        var written = await services.Coordinators.ConditionalWrites.WriteAsync(
            new ConditionalRequest(keyspace, feed.Log, read, Decide, ExpectsNothing: false, services.Timeouts.WriteOf(mutation.Length))
            {
                SerialRequirement = _quorum,
                Requirement = _quorum,
                KeepsTimestamps = true,
            });
        FeedUnavailableException.ThrowUnlessSuccess(written.Outcome);
        return written.IsApplied;

        ReadOnlyMemory<byte>? Decide(IReadOnlyList<PartitionRows> rows) => isExpected(rows) ? mutation : default(ReadOnlyMemory<byte>?);
    }

    private ReadRequest RequestOf(TableSchema table, ReadCommand command, ReadRequest? client, bool withDeletions) =>
        new(keyspace, table, command, client?.Requirement ?? _quorum, services.Timeouts.Read, WantReport: false)
        {
            AnyReplica = client?.AnyReplica ?? false,
            WithDeletions = withDeletions,
        };
}

/// <summary>A request for a feed's hidden tables has failed.</summary>
internal sealed class FeedUnavailableException(RequestOutcome outcome) : Exception($"A request for a feed's rows ended as {outcome.Result}")
{
    public RequestOutcome Outcome => outcome;

    public static void ThrowUnlessSuccess(in RequestOutcome outcome)
    {
        if (!outcome.IsSuccess)
        {
            throw new FeedUnavailableException(outcome);
        }
    }
}
