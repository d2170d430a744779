using System.Net;
using System.Text.Json.Nodes;
using Bunit;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Pages;
using Coterie.WebConsole.Query;
using Coterie.WebConsole.Schema;
using Coterie.WebConsole.Tests.Http;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Schema;

/// <summary>Tests the schema page and API against a real node.</summary>
public sealed class SchemaOfClusterTests : BunitContext
{
    [Fact]
    public async Task The_CQL_is_that_of_DESCRIBE_and_a_refresh_that_fails_leaves_no_old_list()
    {
        await using var cluster = await PatientCluster.StartAsync(1);
        var nodes = new ConsoleCluster([new ConsoleNode("node1", cluster.Nodes[0].ContactPoint, cluster.Nodes[0].AdminAddress)]);
        await using var console = await ConsoleOverSocket.StartAsync(nodes);
        var token = await console.TokenAsync("/schema");
        foreach (var statement in new[]
        {
            "CREATE KEYSPACE \"Shop\" WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
            "CREATE TYPE \"Shop\".unused (v int)",
            "CREATE TABLE \"Shop\".cart (id int PRIMARY KEY) WITH comment = 'null'",
        })
        {
            var body = new JsonObject { ["statement"] = statement }.ToJsonString();
            Assert.Equal(HttpStatusCode.OK, (await console.SendAsync("POST", "/api/query", token, body)).Status);
        }

        Assert.Equal(
            "CREATE KEYSPACE \"Shop\" WITH replication = {'class': 'SimpleStrategy', 'replication_factor': '1'}"
            + "  AND durable_writes = true;",
            (string)(await GetAsync(""))["keyspaces"]![0]!["cql"]!);
        var cart = await GetAsync("/Shop/cart");
        Assert.StartsWith("CREATE TABLE \"Shop\".cart (", (string)cart["cql"]!, StringComparison.Ordinal);
        Assert.Equal("'null'", (string)cart["options"]!["comment"]!);
        Assert.Equal((true, null), ((await GetAsync("/system/local")).TryGetPropertyValue("cql", out var cql), cql));
        Assert.Equal(HttpStatusCode.NotFound, (await console.SendAsync("GET", "/api/schema/Shop/none", null)).Status);

        var queries = new ClusterQueries(nodes, new FirstNode(), new Visitor(nodes), TimeProvider.System);
        Services.AddSingleton(new ClusterSchema(nodes, queries, TimeProvider.System));
        SetRendererInfo(new RendererInfo("Server", isInteractive: true));
        var page = Render<SchemaPage>();
        await page.WaitForElementAsync("[data-keyspace=Shop]");
        await cluster.Nodes[0].KillAsync();
        page.Find("#again").Click();
        await page.WaitForElementAsync("#problem");
        Assert.Empty(page.FindAll(".keyspace"));

        async Task<JsonObject> GetAsync(string path) => (await console.SendAsync("GET", $"/api/schema{path}", null)).Answer;
    }
}
