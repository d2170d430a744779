using System.Runtime.CompilerServices;
using Coterie.Clients.Connections;

namespace Coterie.Clients.Events;

/// <summary>The statements on the table of events. See docs/decisions/0049-event-store.md.</summary>
/// <remarks>
/// A stream is a partition. Its static column holds the last version, or 0 once it is erased. Each append has a row at version 0, keyed by
/// the append's id, and snapshots are at version -1. Every write is a batch that tests and sets the static column. So versions have no
/// gaps, an id is stored only once, and an erasure has a later timestamp than everything that it deletes.
/// </remarks>
internal sealed class EventTable(CoterieClient db, CqlName table, RequestOptions options)
{
    /// <summary>The value of the static column in an erased stream. No client expects it, since a new stream has null.</summary>
    public const long Erased = 0;

    /// <summary>
    /// The options for an append's batch. The client does not retry it. The caller does, because it must know whether an earlier attempt
    /// may still arrive.
    /// </summary>
    private readonly RequestOptions _append = new() { Consistency = Consistency.Quorum, Timeout = options.Timeout, SafeToRepeat = false };

    public RequestOptions Quorum { get; } =
        new() { Consistency = Consistency.Quorum, Timeout = options.Timeout, PageSize = options.PageSize };

    public RequestOptions Serial { get; } =
        new() { Consistency = Consistency.Serial, Timeout = options.Timeout, PageSize = options.PageSize };

    /// <summary>Adds what a table of version 0.12.0 lacks.</summary>
    public CqlStatement Upgrade => $"ALTER TABLE {table} ADD IF NOT EXISTS event_metadata text";

    /// <summary>Returns the time as the table would store it, in whole milliseconds.</summary>
    public static DateTimeOffset Now(TimeProvider time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds());

    public static bool LacksMetadata(InvalidRequestException error) =>
        error.Message.Contains("Undefined column name event_metadata", StringComparison.Ordinal);

    public CqlStatement Definition(int shards) => $$"""
        CREATE TABLE IF NOT EXISTS {{table}} (stream text, version bigint, append_id uuid, time timestamp, data text, event_metadata text,
            last_version bigint, stream_version bigint STATIC, PRIMARY KEY (stream, version, append_id))
        WITH feed = {'shards': {{CqlStatement.FromText(shards.ToString(System.Globalization.CultureInfo.InvariantCulture))}}}
        """;

    /// <param name="clearsMetadata">Whether to write the metadata although it is null.</param>
    public CqlStatement Insert(EventRow row, bool clearsMetadata = false) => row.EventMetadata is null && !clearsMetadata
        ? (CqlStatement)$"""
            INSERT INTO {table} (stream, version, append_id, time, data)
            VALUES ({row.Stream}, {row.Version}, {row.AppendId}, {row.Time}, {row.Data})
            """
        : $"""
            INSERT INTO {table} (stream, version, append_id, time, data, event_metadata)
            VALUES ({row.Stream}, {row.Version}, {row.AppendId}, {row.Time}, {row.Data}, {row.EventMetadata})
            """;

    public CqlStatement DeleteSnapshots(string stream) => DeleteUpTo(stream, -1);

    /// <exception cref="StreamErasedException">The stream was erased.</exception>
    public async Task<long> VersionAsync(string stream, RequestOptions level, CancellationToken cancellationToken)
    {
        CqlStatement select = $"SELECT DISTINCT stream_version FROM {table} WHERE stream = {stream}";
        var version = await db.QueryFirstOrDefaultAsync<long?>(select, level, cancellationToken).ConfigureAwait(Scheduling.IsOwn);
        return version == Erased ? throw new StreamErasedException(stream) : version ?? 0;
    }

    /// <summary>Returns the stream's version right after the append with this id; null if that is not stored.</summary>
    public Task<long?> FindAsync(string stream, Guid id, RequestOptions level, CancellationToken cancellationToken) =>
        db.QueryFirstOrDefaultAsync<long?>(
            $"SELECT last_version FROM {table} WHERE stream = {stream} AND version = 0 AND append_id = {id}", level, cancellationToken);

    /// <summary>Makes one attempt to store an append after a version. Returns null if it was applied, or else what prevented it.</summary>
    public async Task<AppendRefusal?> TryAppendAsync(Append append, long after, CancellationToken cancellationToken)
    {
        var (stream, id, time, last) = (append.Stream, append.Id, append.Time, after + append.Data.Count);
        CqlStatement recordId = $"""
            INSERT INTO {table} (stream, version, append_id, time, last_version) VALUES ({stream}, 0, {id}, {time}, {last}) IF NOT EXISTS
            """;
        var erases = append.Data is [EventRow.Erased];
        var batch = CqlStatement.UnloggedBatch(
        [
            erases ? DeleteUpTo(stream, after) : recordId,
            SetVersion(stream, after, erases ? Erased : AsStored(last)),
            .. append.Data.Select((data, index) => Insert(new(stream, after + index + 1, id, time, data, append.Metadata))),
            .. append.Changes,
        ]);
        var result = await db.ExecuteIfAsync<AppendRefusal>(batch, _append, cancellationToken);
        return result.Applied ? null : result.Current ?? new AppendRefusal(null, null, null);
    }

    public Task<SnapshotRow?> SnapshotAsync(string stream, Guid key, RequestOptions level, CancellationToken cancellationToken) =>
        db.QueryFirstOrDefaultAsync<SnapshotRow>(
            $"SELECT last_version, data FROM {table} WHERE stream = {stream} AND version = -1 AND append_id = {key}",
            level,
            cancellationToken);

    /// <summary>Stores a snapshot if the stream still has its version, so that none outlives a masking or an erasure.</summary>
    public Task TryStoreSnapshotAsync(string stream, Guid key, SnapshotRow snapshot, CancellationToken cancellationToken)
    {
        var (version, data) = snapshot;
        var batch = CqlStatement.UnloggedBatch(
            SetVersion(stream, version, version),
            $"INSERT INTO {table} (stream, version, append_id, last_version, data) VALUES ({stream}, -1, {key}, {version}, {data})");
        return db.ExecuteAsync(batch, _append, cancellationToken);
    }

    /// <summary>Reads a page of the streams in a range of tokens, in the order of their tokens.</summary>
    public Task<Page<StreamHead>> StreamsAsync(long first, long last, int count, string? page, CancellationToken cancellationToken) =>
        db.QueryPageAsync<StreamHead>(
            $"SELECT DISTINCT stream, stream_version FROM {table} WHERE token(stream) >= {first} AND token(stream) <= {last}",
            page,
            new() { Consistency = Consistency.Quorum, Timeout = options.Timeout, PageSize = count },
            cancellationToken);

    /// <summary>Returns the events and markers after a version, even if some between them have been deleted.</summary>
    public IAsyncEnumerable<EventRow> RowsAfterAsync(string stream, long version, CancellationToken cancellationToken) =>
        db.QueryAsync<EventRow>(Select(new StreamSlice(stream, version + 1)), Serial, cancellationToken);

    /// <summary>Returns consecutive events and markers. Only the marker of an erasure may follow a gap, and nothing follows it.</summary>
    /// <remarks>Replicas answer at different moments, so their merged rows can have a gap. The read then continues at SERIAL.</remarks>
    /// <exception cref="InvalidDataException">Events have been deleted.</exception>
    /// <exception cref="StreamErasedException">A backward read has found no rows before the marker of an erasure.</exception>
    public async IAsyncEnumerable<EventRow> ReadAsync(
        StreamSlice slice, RequestOptions level, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A backward read may begin at any version, so its first row is not checked for a gap.
        var isExact = !slice.IsBackwards;
        foreach (var attempt in new[] { level, Serial })
        {
            var hasGap = false;
            await foreach (var row in db.QueryAsync<EventRow>(Select(slice), attempt, cancellationToken).ConfigureAwait(Scheduling.IsOwn))
            {
                hasGap = isExact && row.Version != slice.From && row.Data != EventRow.Erased;
                if (hasGap)
                {
                    break;
                }

                yield return row;
                (slice, isExact) = (slice.After(row), true);
                if (slice.IsEmpty || row.Data == EventRow.Erased)
                {
                    yield break;
                }
            }

            if (slice.IsBackwards)
            {
                await VersionAsync(slice.Stream, attempt, cancellationToken).ConfigureAwait(Scheduling.IsOwn);
            }

            var endsEarly = slice.IsBackwards ? isExact : slice.From <= slice.KnownVersion;
            if (!hasGap && !endsEarly)
            {
                yield break;
            }
        }

        throw new InvalidDataException($"The stream {slice.Stream} lacks version {slice.From}. Events must not be deleted or given a TTL");
    }

    private static long? AsStored(long version) => version == 0 ? null : version;

    private CqlStatement SetVersion(string stream, long expected, long? next) =>
        $"UPDATE {table} SET stream_version = {next} WHERE stream = {stream} IF stream_version = {AsStored(expected)}";

    private CqlStatement DeleteUpTo(string stream, long version) => $"DELETE FROM {table} WHERE stream = {stream} AND version <= {version}";

    private CqlStatement Select(StreamSlice slice) => slice.IsBackwards
        ? (CqlStatement)$"""
            SELECT * FROM {table} WHERE stream = {slice.Stream} AND version > 0 AND version <= {slice.From}
            ORDER BY version DESC LIMIT {slice.Count}
            """
        : $"SELECT * FROM {table} WHERE stream = {slice.Stream} AND version >= {slice.From} LIMIT {slice.Count}";
}

/// <summary>Up to <paramref name="Count"/> consecutive versions of a stream.</summary>
internal readonly record struct StreamSlice(string Stream, long From, int Count = int.MaxValue, bool IsBackwards = false)
{
    /// <summary>A version that the stream is known to have reached. A forward read that runs out of rows before it has a gap.</summary>
    public long KnownVersion { get; init; }

    public bool IsEmpty => Count <= 0 || From <= 0;

    /// <summary>The rest of the slice after its first row.</summary>
    public StreamSlice After(EventRow row) => this with { From = row.Version!.Value + (IsBackwards ? -1 : 1), Count = Count - 1 };
}

/// <summary>What one conditional batch writes to a stream.</summary>
/// <param name="Time">The same in all attempts of one call.</param>
/// <param name="Data">The events or the marker, which take the next versions.</param>
internal sealed record Append(string Stream, Guid Id, DateTimeOffset Time, IReadOnlyList<string> Data)
{
    public string? Metadata { get; init; }

    /// <summary>Statements on the stream's earlier rows.</summary>
    public IReadOnlyList<CqlStatement> Changes { get; init; } = [];
}

/// <param name="StreamVersion">Null if the stream has no event.</param>
/// <param name="LastVersion">The version of the append's last event; null if its id is not stored.</param>
/// <param name="Time">The time of the call that stored the id.</param>
internal sealed record AppendRefusal(long? StreamVersion, long? LastVersion, DateTimeOffset? Time);

/// <param name="LastVersion">The last version that the state includes.</param>
internal sealed record SnapshotRow(long LastVersion, string Data);

/// <param name="StreamVersion">Null if the stream has no event.</param>
internal sealed record StreamHead(string Stream, long? StreamVersion);
