using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Start;

/// <summary>A node's addresses are configured as IP addresses or host names, and may change between starts.</summary>
public sealed class AddressTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_node_restarted_at_new_addresses_keeps_its_identity()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start();
        await using var third = nodes[2].Start();
        await using (var second = await nodes[1].StartUpAsync())
        {
            await first.LineAsync(" Up: ");
            await using var before = await Client.ConnectAsync(nodes[1].Cql);
            await before.CreateTableAsync(replicas: 3);
            await before.AskAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'tea')");
            second.Signal(PosixSignalNumber.Terminate);
            Assert.Equal(0, await second.ExitAsync());
        }

        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.AskAsync("INSERT INTO shop.cart (id, v) VALUES (2, 'milk')");
        var moved = nodes[1].MovedTo(Addresses.Following(nodes[0].Address, 3));
        await using var again = await moved.StartUpAsync();
        await using var there = await Client.ConnectAsync(moved.Cql);
        var rows = await there.EventuallyAsync("SELECT v FROM shop.cart WHERE id IN (1, 2)", ConsistencyLevel.All);
        Assert.Equal(["tea", "milk"], rows.Rows.Select(static row => Client.Text(row[0])));

        var peers = await client.AskAsync("SELECT rpc_address FROM system.peers");
        Assert.Equal(
            new[] { nodes[2].Address, moved.Address }.Select(static address => address.ToString()),
            peers.Rows.Select(static row => new IPAddress(row[0]!.Value.Span).ToString()).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Addresses_may_be_host_names()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        var ports = FreePorts(3);
        node.Settings["Cql"]!["Address"] = $"localhost:{ports[0]}";
        node.Settings["Peer"]!["Address"] = $"localhost:{ports[1]}";
        node.Settings["Admin"]!["Address"] = $"localhost:{ports[2]}";
        node.Settings["InitialNodes"] = new JsonArray($"localhost:{ports[1]}");

        await using var process = await node.StartUpAsync();
        await using var client = await Client.ConnectAsync(new IPEndPoint(IPAddress.Loopback, ports[0]));
        Assert.Single((await client.AskAsync("SELECT key FROM system.local")).Rows);
    }

    private static int[] FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(static _ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(static listener => listener.Start());
        int[] ports = [.. listeners.Select(static listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        listeners.ForEach(static listener => listener.Dispose());
        return ports;
    }
}
