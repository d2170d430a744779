using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

public sealed class OneNodeTests
{
    [Theory]
    [InlineData("max_ttl = 60", "max_ttl = 61")]
    [InlineData("conflicts = 'add_wins'", "conflicts = 'last_write_wins'")]
    public async Task An_alter_may_repeat_an_option_that_it_cannot_change(string option, string other)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(
            "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
            $"CREATE TABLE k.t (p int, c uuid, PRIMARY KEY (p, c)) WITH {option}");
        var before = cluster.Nodes[0].Metadata.Table("k", "t")!.Options;

        await client.RunAsync($"ALTER TABLE k.t WITH {option}", $"ALTER TABLE k.t WITH {option} AND comment = 'new'");

        // The dictionary of further options is compared by reference.
        var after = cluster.Nodes[0].Metadata.Table("k", "t")!.Options;
        Assert.Equal(before with { Comment = "new", Extra = after.Extra }, after);
        var refused = await client.QueryAsync($"ALTER TABLE k.t WITH {other}");
        Assert.StartsWith("Cannot alter", refused.Error().Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_row_is_written_and_read()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        await client.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY, v text)");

        (await client.QueryAsync("INSERT INTO k.t (id, v) VALUES (?, ?)", Int(7), Text("seven"))).ExpectVoid();
        var rows = (await client.QueryAsync("SELECT id, v FROM k.t WHERE id = 7")).Rows();

        Assert.Single(rows.Rows);
        Assert.Equal("seven", rows.Text(0, "v"));
    }
}
