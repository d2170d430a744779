using Coterie.Testing;
using Xunit;

public sealed class ShopCluster : IAsyncLifetime
{
    public CoterieCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await CoterieCluster.StartAsync(3);
        await Cluster.ExecuteAsync("CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}");
        await Cluster.ExecuteAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, item text)");
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}

public sealed class CartTests(ShopCluster shop) : IClassFixture<ShopCluster>
{
    [Fact]
    public async Task A_quorum_outlives_one_node_but_not_two()
    {
        var (cluster, cancel) = (shop.Cluster, TestContext.Current.CancellationToken);
        await cluster.Nodes[1].KillAsync();
        await cluster.ExecuteAsync("INSERT INTO shop.cart (id, item) VALUES (1, 'tea')", cancel);

        await cluster.Nodes[2].KillAsync();
        await cluster.WaitUntilSettledAsync(cancel);
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => cluster.ExecuteAsync("INSERT INTO shop.cart (id, item) VALUES (2, 'coffee')", cancel));
        Assert.Contains("Cannot achieve consistency level QUORUM", refused.Message);
    }
}
