using Coterie.Clients;
using Coterie.Testing;
using Xunit;

public sealed class ShopCluster : IAsyncLifetime
{
    public CoterieCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await CoterieCluster.StartAsync(3);
        await Cluster.ExecuteScriptAsync("""
            CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};
            CREATE TABLE shop.cart (id int PRIMARY KEY, item text);
            """);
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
        await cluster.Client.ExecuteAsync($"INSERT INTO shop.cart (id, item) VALUES ({1}, {"tea"})", cancel);
        Assert.Equal([new Cart(1, "tea")], await cluster.Client.QueryAsync<Cart>($"SELECT * FROM shop.cart", cancel).ToListAsync(cancel));

        await cluster.Nodes[2].KillAsync();
        await cluster.WaitUntilSettledAsync(cancel);
        var refused = await Assert.ThrowsAsync<NotAppliedException>(() => cluster.Client.ExecuteAsync($"DELETE FROM shop.cart WHERE id = {1}", cancel));
        Assert.Contains("Cannot achieve consistency level LOCAL_QUORUM", refused.Message);
    }

    private sealed record Cart(int Id, string Item);
}
