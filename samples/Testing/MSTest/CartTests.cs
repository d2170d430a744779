using Coterie.Clients;
using Coterie.Testing;
using Microsoft.VisualStudio.TestTools.UnitTesting;

[assembly: DoNotParallelize]

[TestClass]
public sealed class CartTests
{
    private static CoterieCluster s_cluster = null!;

    [ClassInitialize]
    public static async Task StartAsync(TestContext context) => s_cluster = await CoterieCluster.StartAsync(3, context.CancellationToken);

    [ClassCleanup]
    public static async Task EndAsync() => await s_cluster.DisposeAsync();

    [TestMethod]
    public async Task A_table_needs_a_keyspace()
    {
        var refused = await Assert.ThrowsExactlyAsync<InvalidRequestException>(() => s_cluster.Client.ExecuteAsync($"CREATE TABLE shop.cart (id int PRIMARY KEY)"));
        Assert.Contains("shop", refused.Message);
    }
}
