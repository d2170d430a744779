using System.Runtime.CompilerServices;
using Coterie.Clients.Connections;

namespace Coterie.Clients.Events;

/// <summary>A row of the table of events, or its record in the feed. Only the row of an event has data.</summary>
internal sealed record EventRow(string Stream, long? Version, Guid? AppendId, DateTimeOffset? Time, string? Data);

/// <summary>The statements on the table of events. See docs/decisions/0049-event-store.md.</summary>
/// <remarks>
/// A stream is a partition. Its static column holds the last version, and each append has a row at version 0, keyed by the append's id. One
/// conditional batch writes that column, that row and the events, so versions have no gaps and an id is stored only once.
/// </remarks>
internal sealed class EventTable(CoterieClient db, CqlName table, RequestOptions options)
{
    /// <summary>
    /// The options for an append's batch. The client does not retry it. The caller does, because it must know whether an earlier attempt
    /// may still arrive.
    /// </summary>
    private readonly RequestOptions _append = new() { Consistency = Consistency.Quorum, Timeout = options.Timeout, SafeToRepeat = false };

    public RequestOptions Serial { get; } =
        new() { Consistency = Consistency.Serial, Timeout = options.Timeout, PageSize = options.PageSize };

    public CqlStatement Definition(int shards) => $$"""
        CREATE TABLE IF NOT EXISTS {{table}} (stream text, version bigint, append_id uuid, time timestamp, data text,
            last_version bigint, stream_version bigint STATIC, PRIMARY KEY (stream, version, append_id))
        WITH feed = {'shards': {{CqlStatement.FromText(shards.ToString(System.Globalization.CultureInfo.InvariantCulture))}}}
        """;

    public async Task<long> VersionAsync(string stream, CancellationToken cancellationToken) => await db.QueryFirstOrDefaultAsync<long?>(
        $"SELECT DISTINCT stream_version FROM {table} WHERE stream = {stream}", options, cancellationToken) ?? 0;

    /// <summary>Makes one attempt to store events after a version. Returns the state afterwards.</summary>
    public async Task<AppendState> AppendAsync(string stream, long after, Guid id, string[] events, CancellationToken cancellationToken)
    {
        var (last, now) = (after + events.Length, db.Runner.Topology.Environment.Time.GetUtcNow());
        var batch = CqlStatement.UnloggedBatch(
        [
            $"INSERT INTO {table} (stream, version, append_id, last_version) VALUES ({stream}, 0, {id}, {last}) IF NOT EXISTS",
            $"UPDATE {table} SET stream_version = {last} WHERE stream = {stream} IF stream_version = {(after == 0 ? null : after)}",
            .. events.Select(CqlStatement (data, index) => $"""
                INSERT INTO {table} (stream, version, append_id, time, data) VALUES ({stream}, {after + index + 1}, {id}, {now}, {data})
                """),
        ]);
        var result = await db.ExecuteIfAsync<AppendState>(batch, _append, cancellationToken);
        return result.Applied ? new AppendState(last, last) : result.Current ?? new AppendState(null, null);
    }

    /// <summary>Returns consecutive events, from a version to the stream's end or to its start.</summary>
    /// <remarks>Replicas answer at different moments, so their merged rows can have a gap. The read then continues at SERIAL.</remarks>
    /// <exception cref="InvalidDataException">Events have been deleted.</exception>
    public async IAsyncEnumerable<EventRow> ReadAsync(
        string stream, long from, bool isBackwards, RequestOptions level, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A backward read may begin at any version, so its first row is not checked for a gap.
        var (next, isExact) = (from, !isBackwards);
        foreach (var attempt in new[] { level, Serial })
        {
            var hasGap = false;
            var rows = db.QueryAsync<EventRow>(Select(stream, next, isBackwards), attempt, cancellationToken);
            await foreach (var row in rows.ConfigureAwait(Scheduling.IsOwn))
            {
                hasGap = isExact && row.Version != next;
                if (hasGap)
                {
                    break;
                }

                (next, isExact) = (row.Version!.Value + (isBackwards ? -1 : 1), true);
                yield return row;
            }

            if (!hasGap && !(isBackwards && isExact && next > 0))
            {
                yield break;
            }
        }

        throw new InvalidDataException($"The stream {stream} lacks version {next}. Events must not be deleted or given a TTL");
    }

    private CqlStatement Select(string stream, long from, bool isBackwards) => isBackwards
        ? (CqlStatement)$"SELECT * FROM {table} WHERE stream = {stream} AND version > 0 AND version <= {from} ORDER BY version DESC"
        : $"SELECT * FROM {table} WHERE stream = {stream} AND version >= {from}";
}

/// <param name="StreamVersion">Null if the stream has no event.</param>
/// <param name="LastVersion">The version of the append's last event; null if its id is not stored.</param>
internal sealed record AppendState(long? StreamVersion, long? LastVersion);
