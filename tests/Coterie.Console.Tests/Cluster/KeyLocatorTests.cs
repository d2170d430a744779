using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.WebConsole.Tests.Http;

namespace Coterie.WebConsole.Tests.Cluster;

/// <summary>Tests <c>/api/cluster/key</c> against real nodes.</summary>
public sealed class KeyLocatorTests
{
    [Fact]
    public async Task A_key_has_the_token_and_the_replicas_that_its_write_used_and_bad_input_is_explained()
    {
        await using var cluster = await PatientCluster.StartAsync(3);
        await using var console = await ConsoleOverSocket.StartAsync(
            new ConsoleCluster(
                [.. cluster.Nodes.Select((node, index) => new ConsoleNode($"node{index + 1}", node.ContactPoint, node.AdminAddress))]));
        var token = await console.TokenAsync();
        await RunAsync("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
        await RunAsync("CREATE TYPE shop.point (x int, y int)");
        foreach (var (table, definition, columns, values, query) in new[]
        {
            ("words", "k text", "k", "'tea, green'", "key=tea,%20green"),
            ("pairs", "k int, \"Day\" date", "k, \"Day\"", "-7, '2030-01-02'", "key=-7&key=2030-01-02"),
            ("sets", "k frozen<set<int>>", "k", "{1, 2}", "key={2,1}"),
            ("points", "k frozen<point>", "k", "{x: 1, y: 2}", "key={y:2,x:1}"),
        })
        {
            await RunAsync($"CREATE TABLE shop.{table} ({definition}, PRIMARY KEY (({columns})))");
            var written = await RunAsync($"INSERT INTO shop.{table} ({columns}) VALUES ({values})");
            var read = await RunAsync($"SELECT token({columns}) FROM shop.{table}");

            var (status, place) = await console.SendAsync("GET", $"/api/cluster/key?table=shop.{table}&{query}", null);

            Assert.True(status == HttpStatusCode.OK, place.ToString());
            Assert.Equal((string)read["rows"]![0]![0]!, (string)place["token"]!);
            Assert.Equal(2, Ids(place, "id").Count);
            Assert.Equal(Ids(written["vote"]!, "node"), Ids(place, "id"));
        }

        foreach (var (query, expected, reason) in new[]
        {
            ("table=shop&key=1", 400, "table must be keyspace.table"),
            ("table=shop.none&key=1", 404, "There is no table shop.none."),
            ("table=system.local&key=local", 400, "system.local is a system table."),
            ("table=shop.words&key=", 400, "The partition key of shop.words needs a value for k,"),
            ("table=shop.pairs&key=1", 400, "The partition key of shop.pairs needs a value for k and Day,"),
            ("table=shop.pairs&key=one&key=2030-01-02", 400, "k: "),
        })
        {
            var (status, refusal) = await console.SendAsync("GET", $"/api/cluster/key?{query}", null);
            Assert.StartsWith(reason, (string)refusal["problem"]!, StringComparison.Ordinal);
            Assert.Equal(expected, (int)status);
        }

        await cluster.Nodes[0].KillAsync();
        await cluster.Nodes[1].KillAsync();
        Assert.Equal(2, Ids((await console.SendAsync("GET", "/api/cluster/key?table=shop.words&key=tea", null)).Answer, "id").Count);

        async Task<JsonObject> RunAsync(string statement)
        {
            var (status, answer) =
                await console.SendAsync("POST", "/api/query", token, JsonSerializer.Serialize(new { statement, consistency = "ALL" }));
            Assert.True(status == HttpStatusCode.OK, answer.ToString());
            return answer;
        }
    }

    private static List<string> Ids(JsonNode answer, string property) =>
        [.. answer["replicas"]!.AsArray().Select(replica => (string)replica![property]!).Order(StringComparer.Ordinal)];
}
