using System.Buffers.Binary;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.BadInput;

/// <summary>Sends random bytes to the peer, admin and CQL ports, since anyone who can reach these ports can do so.</summary>
public sealed class PeerPortTests : IAsyncLifetime
{
    private const long Megabyte = 1024 * 1024;

    private readonly TemporaryDirectory _directory = new();
    private readonly List<CoterieProcess> _processes = [];
    private NodeConfiguration[] _nodes = [];
    private NodeClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _nodes = [.. NodeConfiguration.Cluster(_directory.Path, 3)];
        _processes.AddRange(_nodes.Select(node => node.Start()));
        await Task.WhenAll(_processes.Select(process => process.LineAsync(" Up: ")));
        _client = await Client.ConnectAsync(_nodes[1].Cql);
        await _client.CreateTableAsync(replicas: 3);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));
        _directory.Dispose();
    }

    [Fact]
    public async Task Bad_bytes_end_their_own_connection_and_nothing_else()
    {
        await _client.EventuallyAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'tea')", ConsistencyLevel.All);
        var before = ProcessFigures.Memory(_processes[0].Id);
        var random = new Random(31);
        foreach (var port in new[] { _nodes[0].Peer, _nodes[0].Admin, _nodes[0].Cql })
        {
            for (var i = 0; i < 100; i++)
            {
                using var connection = await RawConnection.OpenAsync(port);
                var noise = new byte[random.Next(1, 3_000)];
                random.NextBytes(noise);
                if (i % 3 == 0 && noise.Length >= 4)
                {
                    // For protocols whose frames start with a length, make it huge or zero.
                    BinaryPrimitives.WriteInt32BigEndian(noise, i % 2 == 0 ? int.MaxValue : 0);
                }

                await SendIfTakenAsync(connection, noise);
                connection.EndSending();
                Assert.True(await connection.IsClosedAsync(), $"{port} holds a connection on which only noise has come");
            }
        }

        var grown = ProcessFigures.Memory(_processes[0].Id) - before;
        Assert.True(grown < 64 * Megabyte, $"{grown / Megabyte} MiB for some noise");

        // All three nodes can still communicate.
        await _client.AskAsync("INSERT INTO shop.cart (id, v) VALUES (2, 'tea')", ConsistencyLevel.All);
        Assert.All(_processes, process => Assert.False(process.HasExited));
        Assert.DoesNotContain(_processes.SelectMany(process => process.Lines), line => line.Contains("crit:", StringComparison.Ordinal));
    }

    private static async Task SendIfTakenAsync(RawConnection connection, byte[] bytes)
    {
        try
        {
            await connection.SendAsync(bytes);
        }
        catch (System.Net.Sockets.SocketException)
        {
            // The node closed the connection before all bytes were sent.
        }
    }
}
