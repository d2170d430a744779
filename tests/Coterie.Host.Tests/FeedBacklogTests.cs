using System.Diagnostics;
using System.Globalization;
using Coterie.Clients;
using Coterie.Host.Admin;
using Coterie.Processes.Fixtures;

namespace Coterie.Host.Tests;

public sealed class FeedBacklogTests
{
    private const string Orders = """{keyspace="shop",table="orders"}""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Metrics_and_status_show_the_writes_that_wait_for_a_majority()
    {
        await using var cluster = await PatientCluster.StartAsync();
        using var admin = new AdminClient(TimeSpan.FromSeconds(30));
        Assert.Equal(0, await MetricAsync("""oldest_seconds{keyspace="",table=""}"""));

        var watch = Stopwatch.StartNew();
        await cluster.ExecuteAsync("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}", Cancel);
        await cluster.ExecuteAsync("CREATE TABLE shop.orders (id int PRIMARY KEY) WITH feed = {'shards': 2}", Cancel);
        await Until.TrueAsync("the feed is reported, and empty", async () => await FeedsAsync() is [("shop", "orders", 0, 0)]);
        await Task.WhenAll(cluster.Nodes[1].KillAsync(), cluster.Nodes[2].KillAsync());
        await using var db = new CoterieClient($"Contact Points={cluster.Nodes[0].ContactPoint};Consistency=ONE;Timeout=60;Connection Timeout=30");
        for (var id = 0; id < 5; id++)
        {
            await db.ExecuteAsync($"INSERT INTO shop.orders (id) VALUES ({id})", Cancel);
        }

        await Until.TrueAsync("five writes wait", async () => await FeedsAsync() is [{ Writes: 5, OldestSeconds: > 0 }]);
        var age = (await FeedsAsync())[0].OldestSeconds;
        Assert.Equal(5, await MetricAsync($"writes{Orders}"));
        Assert.InRange(await MetricAsync($"oldest_seconds{Orders}"), age, watch.Elapsed.TotalSeconds);

        await cluster.Nodes[1].StartAsync(Cancel);
        await Until.TrueAsync("the feed has caught up", async () => await MetricAsync($"writes{Orders}") + await MetricAsync($"oldest_seconds{Orders}") == 0);

        async Task<IReadOnlyList<FeedReport>> FeedsAsync() =>
            (await admin.GetAsync(cluster.Nodes[0].AdminAddress, "/api/status", AdminJson.Default.StatusReport, Cancel)).Feeds!;

        async Task<double> MetricAsync(string series)
        {
            var lines = (await admin.GetTextAsync(cluster.Nodes[0].AdminAddress, "/metrics", Cancel)).Split('\n');
            var line = Assert.Single(lines, line => line.StartsWith($"coterie_feed_backlog_{series} ", StringComparison.Ordinal));
            return double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
        }
    }
}
