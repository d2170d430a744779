using Coterie.Model.Consistency;
using Coterie.Processes.Disk;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary>A node restarts in another rack, as if its server had been moved.</summary>
public sealed class RackTests : IDisposable
{
    private const int Rows = 300;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>Two nodes share a rack's replicas, and one moves. The node that stays gets them all; the other shares those of its new rack.</summary>
    [Fact]
    [Long]
    public async Task Rows_move_when_a_node_is_started_in_another_rack_and_no_read_misses_any()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 4);
        foreach (var (node, rack) in nodes.Zip(["left", "left", "middle", "right"]))
        {
            node.Settings["Rack"] = rack;
        }

        await using var one = nodes[0].Start();
        await using var two = nodes[1].Start();
        await using var three = nodes[2].Start();
        await using var four = nodes[3].Start();
        await Task.WhenAll(one.LineAsync(" Up: "), two.LineAsync(" Up: "), three.LineAsync(" Up: "), four.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.AskAsync("CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}");
        await client.AskAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)");
        var writes = new AcknowledgedWrites(nodes[0].Cql);
        await writes.WriteAsync(Rows, 100, ConsistencyLevel.Quorum);

        two.Signal(PosixSignalNumber.Terminate);
        await two.ExitAsync();
        nodes[1].Settings["Rack"] = "middle";
        await using var moved = nodes[1].Start();
        await Until.TrueAsync("the node is in its new rack", async () =>
        {
            Assert.Equal(Rows, (await client.AllRowsAsync("SELECT id FROM shop.cart", ConsistencyLevel.Quorum)).Count);
            return (await RackAsync(client, nodes[1])) == "middle";
        });
        await NodeMetrics.AtRestAsync(nodes[0]);

        // The node that is now alone in its rack has a replica of every row.
        await writes.VerifyAsync(client, ConsistencyLevel.All);
        moved.Signal(PosixSignalNumber.Kill);
        three.Signal(PosixSignalNumber.Kill);
        four.Signal(PosixSignalNumber.Kill);
        await Task.WhenAll(moved.ExitAsync(), three.ExitAsync(), four.ExitAsync());
        await client.EventuallyAsync("SELECT id FROM shop.cart", ConsistencyLevel.One);
        await writes.VerifyAsync(client, ConsistencyLevel.One);
    }

    private static async Task<string> RackAsync(Clients.Cql.NodeClient client, NodeConfiguration node) =>
        Client.Text((await client.AskAsync($"SELECT rack FROM system.peers WHERE peer = '{node.Address}'")).Rows[0][0]);
}
