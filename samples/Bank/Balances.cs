using Coterie.AspNetCore;
using Coterie.Clients;
using Coterie.Clients.Events;

namespace Bank;

public sealed record AccountBalance(string Account, long Version, decimal Balance);

/// <summary>A projection of all accounts into one table. The bank's instances share the work.</summary>
public sealed class Balances(CoterieClient db) : IEventHandler<AccountEvent>
{
    public const string Schema = "CREATE TABLE balances (account text PRIMARY KEY, version bigint, balance decimal)";

    private static readonly RequestOptions Serial = new() { Consistency = Consistency.Serial };

    public IAsyncEnumerable<AccountBalance> ReadAsync(CancellationToken cancellation) =>
        db.QueryAsync<AccountBalance>($"SELECT * FROM balances", cancellation);

    public Task ResetAsync(CancellationToken cancellationToken) => db.ExecuteAsync($"TRUNCATE balances", cancellationToken);

    public Task HandleAsync(StoredEvent<AccountEvent> stored, CancellationToken cancellationToken) =>
        AddAsync(stored.Stream, stored.Version, stored.Data.Change(), cancellationToken);

    /// <summary>An erased account loses its balance. It keeps a version, so that a repeated event is ignored.</summary>
    public Task HandleMarkerAsync(StreamMarker marker, CancellationToken cancellationToken) => marker.Kind == MarkerKind.Erased
        ? db.ExecuteAsync(
            $"UPDATE balances SET version = {marker.Version}, balance = 0 WHERE account = {marker.Stream} IF version != 0",
            cancellationToken)
        : AddAsync(marker.Stream, marker.Version, 0, cancellationToken);

    /// <summary>An event may be delivered twice, so it counts only if it follows the version in the row.</summary>
    private async Task AddAsync(string account, long version, decimal change, CancellationToken cancellationToken)
    {
        var row = await db.QueryFirstOrDefaultAsync<AccountBalance>(
            $"SELECT * FROM balances WHERE account = {account}", Serial, cancellationToken);
        if (version == (row?.Version ?? 0) + 1)
        {
            await db.ExecuteAsync(
                $"""
                UPDATE balances SET version = {version}, balance = {(row?.Balance ?? 0) + change}
                WHERE account = {account} IF version = {row?.Version}
                """,
                cancellationToken);
        }
    }
}
