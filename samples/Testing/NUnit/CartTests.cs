using Coterie.Testing;
using NUnit.Framework;

public sealed class CartTests
{
    private CoterieCluster _cluster = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _cluster = await CoterieCluster.StartAsync(new CoterieClusterOptions { InMemory = true });

    [OneTimeTearDown]
    public async Task EndAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task A_node_that_was_killed_comes_back()
    {
        await _cluster.Nodes[1].KillAsync();
        await _cluster.ExecuteScriptAsync("""
            CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};
            CREATE TABLE shop.cart (id int PRIMARY KEY, item text);
            INSERT INTO shop.cart (id, item) VALUES (1, 'tea');
            """);

        await _cluster.Nodes[1].StartAsync();

        using var http = new HttpClient();
        Assert.That(await http.GetStringAsync($"http://{_cluster.Nodes[1].AdminAddress}/readyz"), Is.EqualTo("ready\n"));
        Assert.That(await _cluster.Client.QueryFirstOrDefaultAsync<string>($"SELECT item FROM shop.cart WHERE id = {1}"), Is.EqualTo("tea"));
    }
}
