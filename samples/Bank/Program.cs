using Bank;
using Coterie.Clients;
using Coterie.Clients.Events;
using Coterie.Clients.Schema;
using Coterie.Testing;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

// Without a connection string, three nodes run inside this process, and their data ends with it.
await using var cluster = builder.Configuration.GetConnectionString("bank") is null ? await CoterieCluster.StartAsync(3) : null;
builder.Configuration["ConnectionStrings:bank"] ??= cluster!.ConnectionString;

builder.Services.AddCoterie("bank", options => options.Keyspace = "bank").AddSingleton<Accounts>();
builder.Services.AddCoterieEventStore(BankJson.Default.AccountEvent, table: "events");
builder.Services.AddCoterieSubscription<AccountEvent, Balances>("balances");

await using var app = builder.Build();
const string Keyspace = "CREATE KEYSPACE bank WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";
await new SchemaMigrator(app.Services.GetRequiredService<CoterieClient>()).ApplyAsync([new("bank", $"{Keyspace}; {Balances.Schema}")]);
await app.Services.GetRequiredService<EventStore<AccountEvent>>().CreateTableAsync();

app.UseExceptionHandler(new ExceptionHandlerOptions
{
    StatusCodeSelector = error => error switch
    {
        ArgumentException => 400,
        NotAppliedException => 503,
        UnknownOutcomeException => 504,
        _ => 500,
    },
    ExceptionHandler = _ => Task.CompletedTask,
});
app.MapHealthChecks("/health");
app.MapPost("/accounts/{account}/deposit", async (Accounts accounts, string account, decimal amount, Guid id, CancellationToken stop) =>
    amount > 0 ? Results.Ok(new Receipt(await accounts.DepositAsync(account, amount, id, stop))) : Results.BadRequest());
app.MapPost("/accounts/{account}/withdraw", async (Accounts accounts, string account, decimal amount, Guid id, CancellationToken stop) =>
    amount > 0 ? Results.Ok(new Receipt(await accounts.WithdrawAsync(account, amount, id, stop))) : Results.BadRequest());
app.MapGet("/accounts/{account}", (IEventStore<AccountEvent> events, string account, CancellationToken stop) =>
    events.ReadAsync(account, from: 1, stop));
app.MapGet("/balances", (Balances balances, CancellationToken stop) => balances.ReadAsync(stop));
await app.RunAsync();
