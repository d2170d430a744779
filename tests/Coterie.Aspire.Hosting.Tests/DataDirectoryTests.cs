using static Coterie.AspireHosting.Tests.TestApplication;

namespace Coterie.AspireHosting.Tests;

[Integration]
public sealed class DataDirectoryTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Rows_outlive_the_app_host()
    {
        await using (var first = await StartAsync(builder => builder.AddCoterie("db").WithDataDirectory(_folder.PathOf("data"))))
        {
            await first.ReadyAsync("db");
            var node = (await first.NodesAsync("db"))[0];
            await QueryAsync(node, "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
            await QueryAsync(node, "CREATE TABLE shop.cart (id int PRIMARY KEY, item text)");
            await QueryAsync(node, "INSERT INTO shop.cart (id, item) VALUES (1, 'tea')");
        }

        await using var second = await StartAsync(builder => builder.AddCoterie("db").WithDataDirectory(_folder.PathOf("data")));
        await second.ReadyAsync("db");
        Assert.Equal(["tea"], await QueryAsync((await second.NodesAsync("db"))[1], "SELECT item FROM shop.cart"));
    }
}
