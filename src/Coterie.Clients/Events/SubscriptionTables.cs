using System.Text.Json;

namespace Coterie.Clients.Events;

/// <summary>The last handled version of a stream. A position from before a rebuild has a lower generation, and counts as 0.</summary>
internal sealed record StreamPosition(long? Generation, long? Version)
{
    public long VersionIn(long generation) => Generation == generation ? Version ?? 0 : 0;
}

/// <summary>
/// The statements on a subscription's two tables. One holds the position of each stream. The other holds the parked streams, the
/// generation, which counts the rebuilds, and the record of the last rebuild.
/// </summary>
/// <remarks>Every write is conditional, so no clock matters, and an instance that has lost its lease cannot lower a position.</remarks>
internal sealed class SubscriptionTables(CoterieClient db, string prefix, string name)
{
    private const int ErrorLengthMax = 2_000;

    /// <summary>The key of the rebuild's record. No stream has this name, so the record fits the table of version 0.12.0.</summary>
    private const string RecordRow = "";

    private static readonly RequestOptions Serial = new() { Consistency = Consistency.Serial };
    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum };

    private readonly CqlName _positions = new($"{prefix}_positions");
    private readonly CqlName _parked = new($"{prefix}_parked");

    public CqlStatement[] Definitions =>
    [
        $"""
        CREATE TABLE IF NOT EXISTS {_positions} (subscription text, stream text, generation bigint, version bigint,
            PRIMARY KEY ((subscription, stream)))
        """,
        $"""
        CREATE TABLE IF NOT EXISTS {_parked} (subscription text, stream text, version bigint, error text, generation bigint STATIC,
            PRIMARY KEY (subscription, stream))
        """,
    ];

    /// <summary>The number of rebuilds that have begun.</summary>
    public async Task<long> GenerationAsync(CancellationToken cancellationToken) => await db.QueryFirstOrDefaultAsync<long?>(
        $"SELECT DISTINCT generation FROM {_parked} WHERE subscription = {name}", Serial, cancellationToken) ?? 0;

    public async Task<RebuildState> RebuildStateAsync(CancellationToken cancellationToken)
    {
        // The record is the first row. Without it, the generation still comes with a parked stream, or alone.
        var (generation, stream, recorded, json) = await db.QueryFirstOrDefaultAsync<(long?, string?, long?, string?)>(
            $"SELECT generation, stream, version, error FROM {_parked} WHERE subscription = {name} LIMIT 1", Serial, cancellationToken);
        return stream == RecordRow && json is not null
            ? new RebuildState(generation ?? 0, recorded, JsonSerializer.Deserialize(json, StoredJson.Default.RebuildRecord))
            : new RebuildState(generation ?? 0, null, null);
    }

    /// <summary>Begins the generation after <paramref name="last"/>, which voids all positions, and clears the parked streams.</summary>
    public async Task<bool> TryBeginRebuildAsync(long last, RebuildRecord record, CancellationToken cancellationToken)
    {
        var batch = CqlStatement.UnloggedBatch(
            $"""
            UPDATE {_parked} SET generation = {last + 1}, version = {last + 1}, error = {JsonOf(record)} {Of(RecordRow)}
            IF generation = {(last == 0 ? null : last)}
            """,
            $"DELETE FROM {_parked} WHERE subscription = {name} AND stream > ''");
        return (await db.ExecuteAsync(batch, Quorum, cancellationToken)).Applied;
    }

    /// <returns>False if another rebuild has been requested or begun.</returns>
    public async Task<bool> TrySaveRebuildAsync(long generation, RebuildRecord record) => (await db.ExecuteAsync(
        $"UPDATE {_parked} SET error = {JsonOf(record)} {Of(RecordRow)} IF generation = {generation} AND version = {generation}",
        Quorum)).Applied;

    /// <summary>Makes sure that the current rebuild is not continued.</summary>
    public async Task RequestRebuildAsync(CancellationToken cancellationToken)
    {
        var generation = await GenerationAsync(cancellationToken);
        await db.ExecuteAsync(
            $"UPDATE {_parked} SET version = {-generation} {Of(RecordRow)} IF version = {generation}", Quorum, cancellationToken);
    }

    public async Task<StreamPosition> PositionAsync(string stream, CancellationToken cancellationToken) =>
        await db.QueryFirstOrDefaultAsync<StreamPosition>($"SELECT * FROM {_positions} {Of(stream)}", Quorum, cancellationToken)
        ?? new StreamPosition(null, null);

    /// <summary>Raises a position, unless it is as high already.</summary>
    /// <param name="seen">The position as it was read.</param>
    /// <returns>The stored position.</returns>
    public async Task<StreamPosition> AdvanceAsync(string stream, StreamPosition seen, long generation, long version)
    {
        while ((seen.Generation ?? 0, seen.Version ?? 0).CompareTo((generation, version)) < 0)
        {
            CqlStatement update = $"""
                UPDATE {_positions} SET generation = {generation}, version = {version} {Of(stream)}
                IF generation = {seen.Generation} AND version = {seen.Version}
                """;
            var result = await db.ExecuteIfAsync<StreamPosition>(update, Quorum);
            seen = result.Applied ? new(generation, version) : result.Current ?? new(null, null);
        }

        return seen;
    }

    public IAsyncEnumerable<ParkedStream> ParkedAsync(CancellationToken cancellationToken) =>
        db.QueryAsync<ParkedStream>($"SELECT * FROM {_parked} WHERE subscription = {name} AND stream > ''", Quorum, cancellationToken);

    public Task<ParkedStream?> FindParkedAsync(string stream, CancellationToken cancellationToken) =>
        db.QueryFirstOrDefaultAsync<ParkedStream>($"SELECT * FROM {_parked} {Of(stream)}", Quorum, cancellationToken);

    public Task ParkAsync(ParkedStream parked, long generation, CancellationToken cancellationToken) => db.ExecuteAsync(
        $"""
        UPDATE {_parked} SET version = {parked.Version}, error = {Shortened(parked.Error)} {Of(parked.Stream)} IF generation = {generation}
        """,
        Quorum,
        cancellationToken);

    /// <summary>Removes a stream from the parked streams.</summary>
    /// <param name="handled">
    /// The stream's last handled version. Only an entry below it is removed, so that a delayed attempt cannot remove the entry of a later
    /// failure.
    /// </param>
    public Task UnparkAsync(string stream, long handled, long generation, CancellationToken cancellationToken) => db.ExecuteAsync(
        $"DELETE FROM {_parked} {Of(stream)} IF version < {handled} AND generation = {generation}", Quorum, cancellationToken);

    private static string JsonOf(RebuildRecord record) => JsonSerializer.Serialize(record, StoredJson.Default.RebuildRecord);

    private static string Shortened(string error) => string.Concat(error.EnumerateRunes().Take(ErrorLengthMax));

    private CqlStatement Of(string stream) => $"WHERE subscription = {name} AND stream = {stream}";
}
