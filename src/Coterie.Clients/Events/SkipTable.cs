namespace Coterie.Clients.Events;

/// <summary>The statements on the table of what was asked of a subscription: events to skip, and a retry of its parked streams.</summary>
/// <remarks>Version 0.12.0 did not create this table. If it is missing, or the role may not read it, nothing was asked.</remarks>
internal sealed class SkipTable(CoterieClient db, string prefix, string name)
{
    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum };

    private readonly CqlName _table = new($"{prefix}_skips");

    /// <summary>The key has the append's id, because after a restore another event may get the same version.</summary>
    public CqlStatement Definition => $"""
        CREATE TABLE IF NOT EXISTS {_table} (subscription text, stream text, version bigint, append_id uuid, retry uuid STATIC,
            PRIMARY KEY (subscription, stream, version, append_id))
        """;

    public Task AddAsync(EventRow row, CancellationToken cancellationToken) => db.ExecuteAsync(
        $"INSERT INTO {_table} (subscription, stream, version, append_id) VALUES ({name}, {row.Stream}, {row.Version}, {row.AppendId})",
        Quorum,
        cancellationToken);

    public async Task<bool> ContainsAsync(EventRow row, CancellationToken cancellationToken) => await ReadAsync(
        $"""
        SELECT append_id FROM {_table}
        WHERE subscription = {name} AND stream = {row.Stream} AND version = {row.Version} AND append_id = {row.AppendId}
        """,
        cancellationToken) is not null;

    /// <summary>Stores a new id. The condition always holds, and makes the order independent of the clients' clocks.</summary>
    public Task RequestRetryAsync(CancellationToken cancellationToken) => db.ExecuteAsync(
        $"UPDATE {_table} SET retry = {db.Runner.Topology.Environment.NewId()} WHERE subscription = {name} IF retry != {Guid.Empty}",
        Quorum,
        cancellationToken);

    /// <summary>Returns the id of the last request for a retry; null if there was none.</summary>
    public Task<Guid?> LastRetryAsync(CancellationToken cancellationToken) =>
        ReadAsync($"SELECT DISTINCT retry FROM {_table} WHERE subscription = {name}", cancellationToken);

    private async Task<Guid?> ReadAsync(CqlStatement select, CancellationToken cancellationToken)
    {
        try
        {
            return await db.QueryFirstOrDefaultAsync<Guid?>(select, Quorum, cancellationToken);
        }
        catch (InvalidRequestException)
        {
            return null;
        }
    }
}
