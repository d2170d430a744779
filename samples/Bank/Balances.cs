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

    /// <summary>
    /// Applies an event to its account's balance. An event may be delivered twice, so it counts only if it
    /// follows the version in the row.
    /// </summary>
    public async Task HandleAsync(StoredEvent<AccountEvent> stored, CancellationToken cancellationToken)
    {
        var row = await db.QueryFirstOrDefaultAsync<AccountBalance>(
            $"SELECT * FROM balances WHERE account = {stored.Stream}", Serial, cancellationToken);
        if (stored.Version == (row?.Version ?? 0) + 1)
        {
            await db.ExecuteAsync(
                $"""
                UPDATE balances SET version = {stored.Version}, balance = {(row?.Balance ?? 0) + stored.Data.Change()}
                WHERE account = {stored.Stream} IF version = {row?.Version}
                """,
                cancellationToken);
        }
    }
}
