using System.Text.Json.Serialization;
using Coterie.Clients.Events;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

[JsonDerivedType(typeof(Paid), "paid")]
[JsonDerivedType(typeof(Closed), "closed")]
public abstract record AccountEvent;

public sealed record Paid(int Amount) : AccountEvent;

public sealed record Closed : AccountEvent;

[JsonSerializable(typeof(AccountEvent))]
internal sealed partial class AccountJson : JsonSerializerContext;

/// <summary>Gives each test an event store in a keyspace of its own.</summary>
public abstract class EventFixture(Database database, bool isLeaderBased) : IAsyncLifetime
{
    /// <summary>The options of <see cref="Db"/>, for further clients of its keyspace.</summary>
    protected CoterieClientOptions Options { get; } = database.Options();

    protected CoterieClient Db { get; private set; } = null!;

    protected EventStore<AccountEvent> Store { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(database.IsCoterie, "Only Coterie has feeds");
        Options.Keyspace = $"events_{Guid.NewGuid():N}";
        Db = new CoterieClient(Options);
        var create = $"CREATE KEYSPACE {Options.Keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 1}}";
        await Db.ExecuteAsync(CqlStatement.FromText(create + (isLeaderBased ? " AND consistency = 'global'" : "")), Cancel);
        Store = new EventStore<AccountEvent>(Db, AccountJson.Default.AccountEvent) { Shards = 1 };
        await Store.CreateTableAsync(Cancel);
    }

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Db?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    protected Task<long> PayAsync(string stream, params int[] amounts) =>
        Store.AppendAsync(stream, amounts.Select(static amount => new Paid(amount)), cancellationToken: Cancel);
}
