using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Events;

namespace Coterie.Cli.Tests.Manual;

public sealed class GuideStatementsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_statements_of_the_guides_run_and_the_event_store_continues_their_stream()
    {
        await using var cluster = await PatientCluster.StartAsync(1);
        await cluster.ExecuteScriptAsync(
            $"""
            CREATE KEYSPACE k WITH replication = {"{'class': 'SimpleStrategy', 'replication_factor': 1}"};
            USE k;
            {StatementsOf("guide/tables")}
            {StatementsOf("guide/events")}
            """,
            Cancel);

        await using var db = new CoterieClient($"{cluster.ConnectionString};Default Keyspace=k;Timeout=90");
        var store = new EventStore<JsonElement>(
            db, JsonSerializerOptions.Default.GetTypeInfo<JsonElement>(), "events");
        var first = await store.ReadAsync("ann", 1, Cancel).SingleAsync(Cancel);
        Assert.Equal(1, await store.AppendAsync("ann", [first.Data], null, first.AppendId, Cancel));
        Assert.Equal(2, await store.AppendAsync("ann", [first.Data], expectedVersion: 1, null, Cancel));
        Assert.Equal(7, await db.QueryFirstOrDefaultAsync<decimal>($"SELECT total FROM orders_by_customer WHERE customer = 'ann'", Cancel));
    }

    [Theory]
    [InlineData("consistency")]
    [InlineData("compatibility")]
    [InlineData("guide/feed")]
    [InlineData("guide/leader-or-leaderless")]
    public async Task The_statements_of_a_topic_run_on_three_nodes(string topic)
    {
        var statements = StatementsOf(topic);
        Assert.NotEmpty(statements);

        await using var cluster = await PatientCluster.StartAsync(3);
        await cluster.ExecuteScriptAsync(
            $"""
            CREATE KEYSPACE k WITH replication = {"{'class': 'SimpleStrategy', 'replication_factor': 3}"};
            USE k;
            {statements}
            """,
            Cancel);
    }

    /// <summary>Returns the CQL of a topic's entry page, and then that of its subpages in name order.</summary>
    private static string StatementsOf(string topic)
    {
        var folder = RepositoryFiles.PathOf($"docs/{topic}");
        var subpages = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.md") : [];
        var pages = subpages.Order(StringComparer.Ordinal).Prepend($"{folder}.md");
        return string.Concat(pages.SelectMany(CodeBlocksOf));
    }

    private static IEnumerable<string> CodeBlocksOf(string page) =>
        File.ReadAllText(page).Split("```sql").Skip(1).Select(static rest => rest.Split("```")[0]);
}
