using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

public sealed class SlowRequestsTests
{
    [Fact]
    public async Task Reads_and_writes_that_take_long_are_counted_and_the_log_names_their_partition()
    {
        await using var cluster = await TestCluster.StartAsync(configure: static options => options with { SlowAfter = TimeSpan.FromTicks(1) });
        await using var client = await cluster.ConnectAsync(0);
        await Schema.CreateAsync(client);
        var id = await client.PrepareAsync("INSERT INTO k.t (id, v) VALUES (?, ?)");
        (await client.ExecuteAsync(id, Int(42), Text("not told"))).ExpectVoid();
        (await client.ExecuteAsync(id, Int(43), Text("not told"))).ExpectVoid();

        Assert.Equal(2, cluster.Nodes[0].Counters.Server.Slow.Value);
        var line = cluster.Warnings.All.First(static line => line.Contains(" took ", StringComparison.Ordinal));
        Assert.Contains("INSERT INTO k.t (id, v) VALUES (?, ?) (token -7160136740246525330)", line, StringComparison.Ordinal);
        Assert.DoesNotContain("not told", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_has_no_constant_and_no_comment_of_a_statement()
    {
        await using var cluster =
            await TestCluster.StartAsync(configure: static options => options with { SlowAfter = TimeSpan.FromTicks(1) });
        await using var client = await cluster.ConnectAsync(0);
        await Schema.CreateAsync(client);

        (await client.QueryAsync("/* for Ann */ INSERT INTO k.\"t\" (id, v)\n VALUES (42, 'it''s secret') USING TTL 5")).ExpectVoid();

        var line = cluster.Warnings.All.First(static line => line.Contains(" took ", StringComparison.Ordinal));
        Assert.Contains(" ms: INSERT INTO k.\"t\" (id, v) VALUES (?, ?) USING TTL ?. ", line, StringComparison.Ordinal);
    }
}
