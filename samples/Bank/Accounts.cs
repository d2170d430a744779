using System.Text.Json.Serialization;
using Coterie.Clients.Events;

namespace Bank;

[JsonDerivedType(typeof(Deposited), "deposited")]
[JsonDerivedType(typeof(Withdrawn), "withdrawn")]
public abstract record AccountEvent(decimal Amount)
{
    public decimal Change() => this is Withdrawn ? -Amount : Amount;
}

public sealed record Deposited(decimal Amount) : AccountEvent(Amount);

public sealed record Withdrawn(decimal Amount) : AccountEvent(Amount);

[JsonSerializable(typeof(AccountEvent))]
internal sealed partial class BankJson : JsonSerializerContext;

/// <param name="Version">The payment's version in its account; null if it was refused.</param>
public sealed record Receipt(long? Version);

/// <summary>
/// Stores each account as a stream of events. The caller gives each payment an id, so that a repeated payment counts once.
/// </summary>
public sealed class Accounts(EventStore<AccountEvent> events)
{
    /// <returns>The payment's version.</returns>
    public Task<long> DepositAsync(string account, decimal amount, Guid id, CancellationToken cancellation) =>
        events.AppendAsync(account, [new Deposited(amount)], expectedVersion: null, id, cancellation);

    /// <returns>The payment's version; null if the balance is too low.</returns>
    public async Task<long?> WithdrawAsync(string account, decimal amount, Guid id, CancellationToken cancellation)
    {
        var (balance, version) = (0m, 0L);
        while (true)
        {
            await foreach (var stored in events.ReadAsync(account, version + 1, cancellation))
            {
                // Check whether this payment is already stored. A retry could otherwise be refused
                // because the first attempt has lowered the balance.
                if (stored.AppendId == id)
                {
                    return stored.Version;
                }

                (balance, version) = (balance + stored.Data.Change(), stored.Version);
            }

            try
            {
                return balance < amount ? null : await events.AppendAsync(account, [new Withdrawn(amount)], version, id, cancellation);
            }
            catch (VersionConflictException)
            {
                // Another payment came first. Read it, and decide again.
            }
        }
    }
}
