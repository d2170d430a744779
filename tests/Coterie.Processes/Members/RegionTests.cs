using System.Net;
using System.Text.Json.Nodes;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary>An operator's tools, before and after two regions are cut apart.</summary>
public sealed class RegionTests
{
    [Fact]
    public async Task A_region_is_inspected_cut_off_and_given_up()
    {
        await using var regions = await TwoRegions.StartAsync(2, "shop");
        var contact = regions.West[0];
        await using var client = await Client.ConnectAsync(contact.Cql);
        await client.AskAsync("CREATE TABLE shop.cart (id int PRIMARY KEY)");

        Assert.Contains("ADVICE   The loss of east would stop QUORUM", (await AskAsync("status")).Output, StringComparison.Ordinal);
        Assert.All(JsonNode.Parse((await AskAsync("ring", "--json")).Output)!["nodes"]!.AsArray(), static node =>
            Assert.Equal(1, (double)node!["stores"]!["shop"]!, precision: 6));
        var refused = await AskAsync("status", "--can-stop", "--datacenter", "east", "--json");
        Assert.Equal((1, 2), (refused.ExitCode, JsonNode.Parse(refused.Output)!["nodes"]!.AsArray().Count));
        Assert.Contains("no node in rack none of west", (await AskAsync("status", "--can-stop", "--rack", "none")).Error);
        Assert.Contains("alive", (await AskAsync("take-over", "--datacenter", "east", "--yes")).Error, StringComparison.Ordinal);

        await Until.TrueAsync("all bounds are known", async () => (await AskAsync("repair")).ExitCode == 0
            && JsonNode.Parse((await AskAsync("status", "--json")).Output)!["tables"]![0]!["secondsStale"] is not null);
        await regions.SetLinkAsync(TimeSpan.Zero, isCut: true);
        await Until.TrueAsync("the cut is noticed", async () => await ReadinessAsync("") == HttpStatusCode.ServiceUnavailable);
        Assert.Equal(HttpStatusCode.OK, await ReadinessAsync("?majority=local"));
        await client.AskAsync("INSERT INTO shop.cart (id) VALUES (1)", ConsistencyLevel.LocalQuorum);

        Assert.Matches(@"shop\.cart .* west .*\ds .*waits for", (await AskAsync("status")).Output);
        Assert.NotEqual(0, (await ReadAtQuorumAsync("OFF")).ExitCode);
        Assert.Equal(0, (await ReadAtQuorumAsync("1h")).ExitCode);

        CommandResult? given = null;
        await Until.TrueAsync("east is given up", async () =>
            (given = await AskAsync("take-over", "--datacenter", "east", "--yes")).ExitCode == 0);
        Assert.Contains("writes at LOCAL_QUORUM or below that east has acknowledged", given!.Output, StringComparison.Ordinal);
        Assert.True(given.Output.Contains("Z are here. Later ones may be lost.", StringComparison.Ordinal), given.Output);
        Assert.Single((await client.EventuallyAsync("SELECT id FROM shop.cart", ConsistencyLevel.All)).Rows);
        await NodeMetrics.ReadyAsync(contact);

        Task<CommandResult> AskAsync(params string[] command) => CoterieCommand.RunAsync([.. command, "--contact", $"{contact.Admin}"]);

        Task<CommandResult> ReadAtQuorumAsync(string age) => CoterieCommand.RunAsync(
            "cql", "--contact", $"{contact.Cql}", "-e", $"CONSISTENCY QUORUM; STALENESS {age}; SELECT id FROM shop.cart WHERE id = 1;");

        async Task<HttpStatusCode> ReadinessAsync(string query)
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            using var answer = await http.GetAsync($"http://{contact.Admin}/readyz{query}", TestContext.Current.CancellationToken);
            return answer.StatusCode;
        }
    }
}
