using System.Net;
using Coterie.Processes.Fixtures;

namespace Coterie.WebConsole.Tests.Http;

/// <summary>Tests the whole API against real nodes. The client validates each response against the OpenAPI document.</summary>
public sealed class WholeApiTests
{
    [Fact]
    public async Task Every_GET_response_matches_the_OpenAPI_document()
    {
        await using var cluster = await PatientCluster.StartAsync(3);
        await using var console = await ConsoleOverSocket.StartAsync(
            new ConsoleCluster([.. cluster.Nodes.Select((node, index) => new ConsoleNode($"node{index + 1}", node.ContactPoint, node.AdminAddress))]));
        var token = await console.TokenAsync();
        foreach (var statement in new[]
        {
            "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
            "CREATE KEYSPACE led WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'",
            "CREATE TABLE shop.cart (id int PRIMARY KEY, v text)",
            "INSERT INTO shop.cart (id, v) VALUES (1, 'tea')",
        })
        {
            Assert.Equal(HttpStatusCode.OK, (await console.SendAsync("POST", "/api/query", token, $$"""{"statement":"{{statement}}"}""")).Status);
        }

        await Until.TrueAsync("the nodes know their replicas", async () => (await console.SendAsync("GET", "/api/repair", null)).Answer["nodes"]!.AsArray().Count == 3);
        var nodes = (await console.SendAsync("GET", "/api/repair", null)).Answer["nodes"]!.AsArray().Select(static node => (string)node!["id"]!).ToList();
        var pair = $"table=shop.cart&left={nodes[0]}&right={nodes[1]}";
        var asked = new Dictionary<string, string>
        {
            ["/api/quorum"] = "/api/quorum?n=3&r=2&w=2",
            ["/api/quorum/trial"] = "/api/quorum/trial",
            ["/api/cluster"] = "/api/cluster",
            ["/api/cluster/key"] = "/api/cluster/key?table=shop.cart&key=1",
            ["/api/repair"] = "/api/repair",
            ["/api/repair/tree"] = $"/api/repair/tree?{pair}",
            ["/api/repair/row"] = $"/api/repair/row?{pair}&partition=00000001",
            ["/api/schema"] = "/api/schema",
            ["/api/schema/{keyspace}/{table}"] = "/api/schema/shop/cart",
            ["/api/metrics"] = "/api/metrics",
        };
        Assert.Equal(asked.Keys.Order(), (await console.DocumentAsync()).Readable.Order());
        foreach (var address in asked.Values)
        {
            var (status, answer) = await console.SendAsync("GET", address, null);
            Assert.True(status == HttpStatusCode.OK, $"{address}: {answer}");
        }

        Assert.Equal(HttpStatusCode.OK, (await console.SendAsync("POST", "/api/repair/run?table=shop.cart", token)).Status);
    }
}
