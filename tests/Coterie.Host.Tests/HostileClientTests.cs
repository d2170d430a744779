using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Host.Tests;

/// <summary>
/// A node refuses hostile input with an error and keeps serving other clients. The process tests measure the memory cost.
/// </summary>
public sealed class HostileClientTests(HostileClientTests.OneNode one) : IClassFixture<HostileClientTests.OneNode>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private CoterieClusterNode Node => one.Cluster.Nodes[0];

    [Fact]
    public async Task Noise_and_unknown_versions_are_refused()
    {
        var random = new Random(17);
        for (var i = 0; i < 200; i++)
        {
            using var connection = await RawConnection.OpenAsync(Node.ContactPoint);
            var noise = new byte[random.Next(9, 2_000)];
            random.NextBytes(noise);
            noise[0] = (byte)(random.Next(2) == 0 ? 0x47 : 0x05);
            await connection.SendAsync(noise);
            Assert.True(await connection.IsClosedAsync());
        }

        await ExpectUnhurtAsync();
    }

    [Fact]
    public async Task Too_deep_or_long_statements_and_forged_paging_states_are_refused_and_the_connection_stays_open()
    {
        using var connection = await RawConnection.StartedAsync(Node.ContactPoint);
        foreach (var deep in new[]
        {
            $"INSERT INTO shop.cart (id, v) VALUES ({new string('(', 10_000)}1{new string(')', 10_000)}, 'a')",
            $"INSERT INTO shop.cart (id, v) VALUES (1, {new string('[', 10_000)}{new string(']', 10_000)})",
            $"CREATE TABLE shop.deep (id int PRIMARY KEY, v {string.Concat(Enumerable.Repeat("frozen<list<", 10_000))}int{new string('>', 20_000)})",
        })
        {
            Assert.Equal(CqlErrorException.Syntax, (await connection.RefusedAsync(RawConnection.QueryFrame(deep))).Code);
        }

        var literal = new string('x', (16 * 1024 * 1024) - 200);
        var (code, message) = await connection.RefusedAsync(RawConnection.QueryFrame($"INSERT INTO shop.cart (id, v) VALUES (1, '{literal}')"));
        Assert.Equal(CqlErrorException.Invalid, code);
        Assert.Contains("1048576", message, StringComparison.Ordinal);

        var random = new Random(23);
        for (var i = 0; i < 200; i++)
        {
            var forged = new byte[random.Next(1, 300)];
            random.NextBytes(forged);
            Assert.Equal(CqlErrorException.Invalid, (await connection.RefusedAsync(RawConnection.QueryFrame("SELECT * FROM shop.cart", forged))).Code);
        }

        await connection.SendAsync(RawConnection.QueryFrame("SELECT v FROM shop.cart WHERE id = 1"));
        Assert.Equal(RawConnection.Result, (await connection.ReceiveAsync())!.Value.Opcode);
        await ExpectUnhurtAsync();
    }

    [Fact]
    [Integration]
    public async Task Silent_connections_time_out_and_do_not_block_peers()
    {
        await using var cluster = await PatientCluster.StartAsync(3);
        await using var client = await Client.ConnectAsync(cluster.ContactPoints[1]);
        await client.CreateTableAsync(replicas: 3);
        var peer = await PeerAddressAsync(client, cluster.ContactPoints[0]);
        var silent = new List<RawConnection>();
        for (var i = 0; i < 1_500; i++)
        {
            try
            {
                silent.Add(await RawConnection.OpenAsync(peer));
            }
            catch (System.Net.Sockets.SocketException)
            {
                // The connection limit was exceeded, and the node closed this connection before the connect call returned.
            }
        }

        Assert.InRange(silent.Count, 1_000, 1_500);
        await client.EventuallyAsync("INSERT INTO shop.cart (id, v) VALUES (3, 'tea')", ConsistencyLevel.All);
        Assert.All(await Task.WhenAll(silent.Select(connection => connection.IsClosedAsync())), Assert.True);
        await client.AskAsync("INSERT INTO shop.cart (id, v) VALUES (4, 'tea')", ConsistencyLevel.All);
        silent.ForEach(connection => connection.Dispose());
    }

    private static async Task<IPEndPoint> PeerAddressAsync(NodeClient client, IPEndPoint node)
    {
        var row = (await client.AskAsync($"SELECT peer_port FROM system.peers_v2 WHERE peer = '{node.Address}'", ConsistencyLevel.One)).Rows.Single();
        return new IPEndPoint(node.Address, Client.Int(row[0]));
    }

    private async Task ExpectUnhurtAsync()
    {
        await using var other = await Client.ConnectAsync(Node.ContactPoint);
        Assert.Equal("tea", Client.Text(Assert.Single((await other.AskAsync("SELECT v FROM shop.cart WHERE id = 1")).Rows)[0]));
    }

    /// <summary>A single node that has one row.</summary>
    public sealed class OneNode : IAsyncLifetime
    {
        internal CoterieCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Cluster = await PatientCluster.StartAsync(1);
            await using var client = await Client.ConnectAsync(Cluster.ContactPoints[0]);
            await client.CreateTableAsync(replicas: 1);
            await client.AskAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'tea')");
        }

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }
}
