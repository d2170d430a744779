using Coterie.Replica.Outliers;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

public sealed class OutliersTests
{
    [Fact]
    public async Task A_read_that_scans_many_deleted_rows_is_reported_with_its_partition_key()
    {
        await using var cluster = await TestCluster.StartAsync(configure: static options => options with { Outliers = new OutlierOptions { DeletedRows = 20 } });
        await using var client = await cluster.ConnectAsync(0);
        await Schema.CreateAsync(client);
        Assert.False((await client.QueryAsync("CREATE TABLE k.queue (name text, day int, at int, v int, PRIMARY KEY ((name, day), at))")).IsError);
        var delete = await client.PrepareAsync("DELETE FROM k.queue WHERE name = 'mail' AND day = 5 AND at = ?");
        for (var i = 0; i < 30; i++)
        {
            (await client.ExecuteAsync(delete, Int(i))).ExpectVoid();
        }

        Assert.Empty((await client.QueryAsync("SELECT * FROM k.queue WHERE name = 'mail' AND day = 5 AND at < 10")).Rows().Rows);
        Assert.Equal(0, cluster.Nodes[0].Outliers!.ReadsOfDeleted.Value);
        Assert.Empty((await client.QueryAsync("SELECT * FROM k.queue WHERE name = 'mail' AND day = 5")).Rows().Rows);
        Assert.Equal(1, cluster.Nodes[0].Outliers!.ReadsOfDeleted.Value);
        var line = Assert.Single(cluster.Warnings.All, static line => line.StartsWith("A read of", StringComparison.Ordinal));
        Assert.Matches(@"^A read of k.queue \(token -?\d+\) skipped 30 deleted rows$", line);
    }
}
