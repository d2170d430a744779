using System.Diagnostics;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using static Coterie.Testing.Tests.TestCluster;

namespace Coterie.Testing.Tests;

/// <summary>Faults that a test can inject into a node.</summary>
public sealed class FaultTests
{
    private const string Coffee = "UPDATE shop.cart SET v = 'coffee' WHERE id = 1";

    [Fact]
    public async Task A_paused_node_does_not_respond_until_it_is_resumed()
    {
        await using var cluster = await StartFilledAsync();
        await using var client = await NodeClient.ConnectAsync(cluster.ContactPoints[0], Cancel);

        await cluster.Nodes[0].PauseAsync();
        var asked = client.QueryAsync("SELECT rack FROM system.local", ConsistencyLevel.One, Cancel);
        await cluster.WaitUntilSettledAsync(Cancel);
        await cluster.ExecuteAsync(Coffee, Cancel);
        Assert.Contains("3 replicas are required, 2 are alive", await RefusalAsync(cluster.Nodes[1], ConsistencyLevel.All), StringComparison.Ordinal);
        Assert.False(asked.IsCompleted);

        await cluster.Nodes[0].ResumeAsync();
        Assert.Single((await asked).Rows);
        await cluster.WaitUntilSettledAsync(Cancel);
        Assert.Equal("coffee", await ReadAsync(cluster.Nodes[1], ConsistencyLevel.All));
    }

    [Fact]
    public async Task A_partitioned_node_serves_its_local_data_and_catches_up_afterwards()
    {
        await using var cluster = await StartFilledAsync();

        await cluster.Nodes[0].CutOffAsync();
        await cluster.ExecuteAsync(Coffee, Cancel);
        await cluster.WaitUntilSettledAsync(Cancel);
        Assert.Equal("tea", await ReadAsync(cluster.Nodes[0], ConsistencyLevel.One));

        await cluster.Nodes[0].ReconnectAsync();
        await cluster.WaitUntilReplicasAreEqualAsync(Cancel);
        Assert.Equal("coffee", await ReadAloneAsync(cluster, cluster.Nodes[0]));
    }

    [Fact]
    public async Task A_slow_node_delays_requests_that_need_it()
    {
        var delay = TimeSpan.FromMilliseconds(300);
        await using var cluster = await StartFilledAsync();

        await cluster.Nodes[2].SlowDownAsync(delay);
        var watch = Stopwatch.StartNew();
        Assert.Equal("tea", await ReadAsync(cluster.Nodes[0], ConsistencyLevel.All));

        // Timers have the resolution of a system tick.
        Assert.InRange(watch.Elapsed, delay - TimeSpan.FromMilliseconds(20), TimeSpan.MaxValue);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stopping_or_killing_a_node_clears_its_faults(bool isKilled)
    {
        await using var cluster = await StartFilledAsync();
        var node = cluster.Nodes[1];
        await node.SlowDownAsync(TimeSpan.FromHours(1));
        await node.PauseAsync();
        await node.CutOffAsync();
        await cluster.ExecuteAsync(Coffee, Cancel);

        await (isKilled ? node.KillAsync() : node.StopAsync()).WaitAsync(TimeSpan.FromSeconds(60), Cancel);
        await Assert.ThrowsAsync<InvalidOperationException>(node.PauseAsync);
        await node.StartAsync(Cancel);

        await cluster.WaitUntilSettledAsync(Cancel);
        Assert.Equal("coffee", await ReadAsync(node, ConsistencyLevel.All));
    }

    /// <summary>Neither hints nor read repair deliver the row, so the wait has to run a repair.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Waiting_for_equal_replicas_repairs_missed_writes(bool inMemory)
    {
        await using var cluster = await StartFilledAsync(new() { InMemory = inMemory, Settings = new Dictionary<string, string> { ["Hints:Window"] = "0s", ["Repair:Enabled"] = "false" } });
        await cluster.Nodes[2].KillAsync();
        await cluster.WaitUntilSettledAsync(Cancel);
        await cluster.ExecuteAsync(Coffee, Cancel);
        await cluster.Nodes[2].StartAsync(Cancel);
        Assert.Equal("tea", await ReadAloneAsync(cluster, cluster.Nodes[2]));
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync(Cancel)));

        await cluster.WaitUntilReplicasAreEqualAsync(Cancel);

        Assert.Equal("coffee", await ReadAloneAsync(cluster, cluster.Nodes[2]));
    }

    /// <summary>Reads the node's own data by killing the other nodes first.</summary>
    private static async Task<string?> ReadAloneAsync(CoterieCluster cluster, CoterieClusterNode node)
    {
        await Task.WhenAll(cluster.Nodes.Where(other => other != node).Select(static other => other.KillAsync()));
        await cluster.WaitUntilSettledAsync(Cancel);
        return await ReadAsync(node, ConsistencyLevel.One);
    }

    private static async Task<string> RefusalAsync(CoterieClusterNode node, ConsistencyLevel level) =>
        (await Assert.ThrowsAsync<CqlErrorException>(() => ReadAsync(node, level))).Message;
}
