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
public sealed class Accounts(IEventStore<AccountEvent> events)
{
    private static readonly Aggregate<decimal, AccountEvent> Balance = new(() => 0, (balance, next) => balance + next.Change())
    {
        Snapshots = new("balance", Shape: 1, BankJson.Default.Decimal),
    };

    /// <returns>The payment's version.</returns>
    public Task<long> DepositAsync(string account, decimal amount, Guid id, CancellationToken cancellation) =>
        events.AppendAsync(account, [new Deposited(amount)], expectedVersion: null, id, cancellation);

    /// <returns>The payment's version; null if the balance is too low.</returns>
    public async Task<long?> WithdrawAsync(string account, decimal amount, Guid id, CancellationToken cancellation)
    {
        var result = await events.ExecuteAsync(
            account, Balance, balance => balance < amount ? [] : [new Withdrawn(amount)], id, cancellationToken: cancellation);
        return result.Events is [] ? null : result.Version;
    }
}
