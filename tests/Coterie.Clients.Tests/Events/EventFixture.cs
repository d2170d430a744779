using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Coterie.Clients.Events;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests.Events;

[JsonDerivedType(typeof(Paid), "paid")]
[JsonDerivedType(typeof(Closed), "closed")]
public abstract record AccountEvent;

public sealed record Paid(int Amount) : AccountEvent;

public sealed record Closed : AccountEvent;

[JsonSerializable(typeof(AccountEvent))]
[JsonSerializable(typeof(int))]
internal sealed partial class AccountJson : JsonSerializerContext;

/// <summary>Gives each test an event store in a keyspace of its own.</summary>
public abstract class EventFixture(Database database, bool isLeaderBased) : IAsyncLifetime
{
    /// <summary>The sum of a stream's payments.</summary>
    protected static Aggregate<int, AccountEvent> Balance { get; } =
        new(static () => 0, static (sum, next) => sum + ((next as Paid)?.Amount ?? 0));

    protected static Aggregate<int, AccountEvent> StoredBalance { get; } =
        Balance with { Snapshots = new("balance", 1, AccountJson.Default.Int32) { Every = 2 } };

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
        Store = new EventStore<AccountEvent>(Db, AccountJson.Default.AccountEvent, "events") { Shards = 1 };
        await Store.CreateTableAsync(Cancel);
    }

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Db?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    protected static JsonTypeInfo<T> JsonOf<T>() => JsonSerializerOptions.Default.GetTypeInfo<T>();

    /// <summary>Appends an event as another program would.</summary>
    protected Task<long> AppendJsonAsync(string stream, string json) =>
        new EventStore<JsonElement>(Db, JsonOf<JsonElement>(), "events").AppendAsync(stream, [JsonElement.Parse(json)]);

    protected Task<long> MaskAsync(string stream, int amount) =>
        Store.MaskAsync(stream, stored => stored.Data == new Paid(amount) ? stored with { Data = new Paid(0) } : null);

    protected Task<long> CountSnapshotsAsync(string stream) =>
        Db.QueryFirstOrDefaultAsync<long>($"SELECT count(*) FROM events WHERE stream = {stream} AND version < 0");

    protected Task<long> PayAsync(string stream, params int[] amounts) =>
        Store.AppendAsync(stream, amounts.Select(static amount => new Paid(amount)), cancellationToken: Cancel);
}
