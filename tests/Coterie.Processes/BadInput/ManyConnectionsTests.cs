using System.Globalization;
using System.Net.Sockets;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.BadInput;

/// <summary>Tests a node with ten thousand idle clients, and a node that is short of file descriptors.</summary>
/// <remarks>The <c>connections</c> benchmark checks the idle clients' cost in memory and latency.</remarks>
public sealed class ManyConnectionsTests : IDisposable
{
    private const int Idle = 10_000;

    /// <summary>The lowest per-process open file limit that the test needs. The test and the node have separate limits.</summary>
    private const int DescriptorsNeeded = Idle + 500;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Long]
    public async Task Ten_thousand_idle_clients_are_kept_while_another_is_served()
    {
        Assert.SkipUnless(HardLimit() >= DescriptorsNeeded + 5_000, $"needs a hard limit on open files of {DescriptorsNeeded + 5_000}; here it is {HardLimit()}");
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        await using var process = await node.StartUpAsync();
        await using var client = await Client.ConnectAsync(node.Cql);
        await client.CreateTableAsync(replicas: 1);
        var idle = new List<RawConnection>(Idle);
        for (var i = 0; i < Idle; i += 50)
        {
            idle.AddRange(await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => RawConnection.StartedAsync(node.Cql))));
        }

        await WriteAsync(client, rows: 10);
        Assert.True(ProcessFigures.OpenFiles(process.Id) > Idle);
        idle.ForEach(connection => connection.Dispose());
        await Until.TrueAsync("their descriptors are free again", () => ProcessFigures.OpenFiles(process.Id) < 1_000);
    }

    [Fact]
    public async Task A_node_raises_its_soft_limit_to_the_hard_one()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/prlimit"), "needs 'prlimit' of util-linux");
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        await using var process = Limited(node, $"600:{Math.Min(HardLimit(), 4_000)}");
        await process.LineAsync(" Up: ");
        var soft = File.ReadLines($"/proc/{process.Id}/limits").First(line => line.StartsWith("Max open files", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[3];
        Assert.Equal(Math.Min(HardLimit(), 4_000), long.Parse(soft, CultureInfo.InvariantCulture));
    }

    /// <summary>Each core's event loop takes descriptors too.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(32)]
    public async Task With_few_descriptors_clients_cannot_take_those_of_the_store_and_the_node_recovers(int cores)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/prlimit"), "needs 'prlimit' of util-linux");
        const int Few = 600;
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        await using var process = Limited(node, $"{Few}:{Few}", cores);
        await process.LineAsync(" Up: ");
        await using var client = await Client.ConnectAsync(node.Cql);
        await client.CreateTableAsync(replicas: 1);
        var flood = new List<RawConnection>();
        for (var i = 0; i < 2 * Few; i++)
        {
            try
            {
                flood.Add(await RawConnection.OpenAsync(node.Cql));
            }
            catch (SocketException)
            {
                // The node refused the connection. On a busy machine that can happen before the connect call returns.
            }
        }

        Assert.InRange(ProcessFigures.OpenFiles(process.Id), 1, Few - 50);
        await WriteAsync(client, rows: 500);
        flood.ForEach(connection => connection.Dispose());
        await Until.TrueAsync("it takes clients again", async () => await CanConnectAsync(node));
        Assert.False(process.HasExited);
    }

    private static CoterieProcess Limited(NodeConfiguration node, string limit, int cores = 2) => new(CoterieCommand.StartInfo(
        "prlimit", [$"--nofile={limit}", "--", "env", $"DOTNET_PROCESSOR_COUNT={cores}", CoterieCommand.Path, "start", "--exit-with-parent", "--config", node.Write()]));

    private static long HardLimit() => long.TryParse(
        File.ReadLines("/proc/self/limits").First(line => line.StartsWith("Max open files", StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries)[4],
        out var limit) ? limit : int.MaxValue;

    private static async Task<bool> CanConnectAsync(NodeConfiguration node)
    {
        try
        {
            await using var client = await Client.ConnectAsync(node.Cql);
            return (await client.AskAsync("SELECT key FROM system.local", Model.Consistency.ConsistencyLevel.One)).Rows.Count == 1;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task WriteAsync(NodeClient client, int rows)
    {
        for (var i = 0; i < rows; i++)
        {
            await client.AskAsync($"INSERT INTO shop.cart (id, v) VALUES ({i}, '{new string('v', 1_000)}')");
        }
    }
}
