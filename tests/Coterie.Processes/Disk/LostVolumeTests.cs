using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Disk;

/// <summary>The last of three nodes has the only copy of some rows, and its store is missing or damaged.</summary>
public sealed class LostVolumeTests : IDisposable
{
    private const string Scan = "SELECT id, v FROM shop.cart";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Integration]
    public async Task Rows_of_a_volume_that_is_not_mounted_fail_with_the_reason_until_it_is_back()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start();
        await using var second = nodes[1].Start();
        var writes = await FillAndStopAsync(nodes[2], kind: "");
        var volume = nodes[2].DataDirectory + ".volume";
        Directory.Move(nodes[2].DataDirectory, volume);
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await using (var empty = await nodes[2].StartUpAsync())
        {
            await ExpectStatusAsync(nodes[0], "Reads and writes of some rows of shop.cart fail");
            var refusal = await Assert.ThrowsAsync<CqlErrorException>(() => client.AllRowsAsync(Scan));
            Assert.Contains("All copies of these rows were lost", refusal.Message, StringComparison.Ordinal);
            await StopAsync(empty);
        }

        Directory.Delete(nodes[2].DataDirectory, recursive: true);
        Directory.Move(volume, nodes[2].DataDirectory);
        await using var back = await nodes[2].StartUpAsync();

        await ExpectStatusAsync(nodes[0], "No problems found");
        await writes.VerifyAsync(client, ConsistencyLevel.One);
        Assert.Empty(Directory.EnumerateDirectories(nodes[2].DataDirectory, "store.old-*"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Integration]
    public async Task The_only_copy_stays_in_service_through_a_failed_compaction_until_its_rows_are_copied(bool isLeaderBased)
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start();
        await using var second = nodes[1].Start();
        var writes = await FillAndStopAsync(nodes[2], isLeaderBased ? " AND consistency = 'global'" : "");

        // A table file's properties name its column family.
        var table = Directory.GetFiles(nodes[2].StoreDirectory, "*.sst")
            .Single(static file => File.ReadAllBytes(file).AsSpan().IndexOf("default"u8) >= 0);
        var bytes = File.ReadAllBytes(table);
        bytes[bytes.Length / 4] ^= 0x10;
        File.WriteAllBytes(table, bytes);

        await using var damaged = await nodes[2].StartUpAsync();
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await CoterieCommand.RunAsync("compact", "--node", $"{nodes[2].Cql}", "--contact", $"{nodes[2].Admin}");
        await damaged.LineAsync("This node starts again without compactions");
        await ExpectStatusAsync(nodes[0], "stays in service because it has the only copy of rows of shop.cart");

        await Until.TrueAsync("most rows are served", async () => await CountAsync(client, writes.Count) > writes.Count * 0.9);
        await writes.WriteAsync(30, 10, ConsistencyLevel.Quorum);
        Assert.Empty(Directory.EnumerateDirectories(nodes[2].DataDirectory, "store.corrupt-*"));

        await client.AskAsync("ALTER KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await ExpectStatusAsync(nodes[0], "Acknowledged writes to shop.cart may be missing");
        var accepted = await CoterieCommand.RunAsync("accept-loss", "--only-warnings", "--yes", "--contact", $"{nodes[0].Admin}");
        Assert.Equal(0, accepted.ExitCode);
        await damaged.LineAsync("It was set aside as ");
        var missing = writes.Count - (await client.EventuallyAsync(Scan, ConsistencyLevel.Quorum)).Rows.Count;
        Assert.InRange(missing, 1, writes.Count / 10);
    }

    /// <summary>Starts the node, fills a table with one copy, and stops the node.</summary>
    private static async Task<AcknowledgedWrites> FillAndStopAsync(NodeConfiguration node, string kind)
    {
        await using var process = await node.StartUpAsync();
        await NodeMetrics.ReadyAsync(node);
        await using var client = await Client.ConnectAsync(node.Cql);
        await client.AskAsync($"CREATE KEYSPACE shop WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 1}}{kind}");
        await client.AskAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)");
        await client.EventuallyAsync(Scan, ConsistencyLevel.Quorum);
        var writes = new AcknowledgedWrites(node.Cql);
        await writes.WriteAsync(300, 2_000, ConsistencyLevel.Quorum);
        await StopAsync(process);
        return writes;
    }

    private static async Task<int> CountAsync(NodeClient client, int rows)
    {
        var found = 0;
        for (var id = 0; id <= rows; id++)
        {
            try
            {
                found += (await client.AskAsync($"SELECT id FROM shop.cart WHERE id = {id}")).Rows.Count;
            }
            catch (CqlErrorException)
            {
                // The row is in the damaged block, or its node is still starting.
            }
        }

        return found;
    }

    private static async Task StopAsync(CoterieProcess process)
    {
        process.Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await process.ExitAsync());
    }

    private static Task ExpectStatusAsync(NodeConfiguration node, string text) => Until.TrueAsync($"status says '{text}'", async () =>
        (await CoterieCommand.RunAsync("status", "--contact", $"{node.Admin}")).ToString().Contains(text, StringComparison.Ordinal));
}
