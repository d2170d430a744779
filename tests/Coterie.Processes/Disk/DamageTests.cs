using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Disk;

/// <summary>
/// Flips one byte in a stopped node's files. The node must report the file and offset, recover the data from other replicas if there are
/// any, and never lose data silently.
/// </summary>
public sealed class DamageTests : IDisposable
{
    private const int StorageExitCode = 74;
    private const string OftenCompared = "--Repair:Interval=1s";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Corruption_in_the_middle_of_the_log_prevents_startup_and_names_file_and_position()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        var writes = new AcknowledgedWrites(node.Cql);
        await using (var process = await node.StartUpAsync())
        {
            await using (var client = await Client.ConnectAsync(node.Cql))
            {
                await client.CreateTableAsync(replicas: 1);
            }

            await writes.WriteAsync(500, 200, ConsistencyLevel.One);
            process.Signal(PosixSignalNumber.Kill);
            await process.ExitAsync();
        }

        var log = Largest(node, "*.log");
        Flip(log);
        await using (var damaged = node.Start())
        {
            Assert.Equal(StorageExitCode, await damaged.ExitAsync());
            var reason = damaged.Lines[^1];
            Assert.StartsWith("coterie: stored data is damaged, and will not be served: ", reason, StringComparison.Ordinal);
            Assert.Contains(Path.GetFileName(log), reason, StringComparison.Ordinal);
            Assert.DoesNotContain(damaged.Lines, line => line.Contains(" Up: ", StringComparison.Ordinal));
        }

        // The refused start changed nothing: with the byte restored, all data is there.
        Flip(log);
        await using var mended = await node.StartUpAsync();
        await using var reader = await Client.ConnectAsync(node.Cql);
        await writes.VerifyAsync(reader, ConsistencyLevel.One);
    }

    [Fact]
    public async Task A_node_with_a_corrupt_log_sets_its_store_aside_and_recovers_from_its_peers()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start(OftenCompared);
        await using var second = nodes[1].Start(OftenCompared);
        var third = nodes[2].Start(OftenCompared);
        await Task.WhenAll(first.LineAsync(" Up: "), second.LineAsync(" Up: "), third.LineAsync(" Up: "));
        var writes = await WriteAsync(nodes[0], 500, 200);
        third.Signal(PosixSignalNumber.Kill);
        await third.ExitAsync();
        await third.DisposeAsync();
        var log = Largest(nodes[2], "*.log");
        Flip(log);

        await using var damaged = await nodes[2].StartUpAsync(OftenCompared);

        Assert.Contains(Path.GetFileName(log), await damaged.LineAsync("It was set aside as "), StringComparison.Ordinal);
        await IsRefilledAsync(nodes[2], writes, first, second);
        var aside = Assert.Single(Directory.EnumerateDirectories(nodes[2].DataDirectory, "store.corrupt-*"));
        Assert.True(File.Exists(Path.Combine(aside, Path.GetFileName(log))));

        // If the store is damaged again so soon, the node stays down so that an operator checks the disk.
        damaged.Signal(PosixSignalNumber.Kill);
        await damaged.ExitAsync();
        Flip(Largest(nodes[2], "*.log"));
        await using var again = nodes[2].Start(OftenCompared);
        Assert.Equal(StorageExitCode, await again.ExitAsync());
        Assert.Contains(again.Lines, line => line.Contains("This node stays down", StringComparison.Ordinal));
        Assert.Single(Directory.EnumerateDirectories(nodes[2].DataDirectory, "store.corrupt-*"));
    }

    [Fact]
    [Long]
    public async Task A_replica_refuses_reads_of_a_corrupt_table_file_and_recovers_once_all_peers_are_up()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        var first = nodes[0].Start(OftenCompared);
        await using var second = nodes[1].Start(OftenCompared);
        var third = nodes[2].Start(OftenCompared);
        await Task.WhenAll(first.LineAsync(" Up: "), second.LineAsync(" Up: "), third.LineAsync(" Up: "));
        var writes = await WriteAsync(nodes[0], 1_000, 1_000);
        foreach (var process in new[] { third, first })
        {
            process.Signal(PosixSignalNumber.Terminate);
            Assert.Equal(0, await process.ExitAsync());
            await process.DisposeAsync();
        }

        var table = Largest(nodes[2], "*.sst");
        Flip(table);
        await using var damaged = await nodes[2].StartUpAsync(OftenCompared);
        await using (var through = await Client.ConnectAsync(nodes[2].Cql))
        {
            await through.EventuallyAsync("SELECT v FROM shop.cart WHERE id = -1", ConsistencyLevel.Quorum);

            // The only possible quorum needs the damaged rows, so the read must fail instead of omitting them.
            var failure = await Assert.ThrowsAsync<CqlErrorException>(() => through.AllRowsAsync("SELECT id, v FROM shop.cart"));
            Assert.Equal("ReadFailure", failure.CodeName);
            var said = await damaged.LineAsync("will be set aside once");
            Assert.Contains(Path.GetFileName(table), said, StringComparison.Ordinal);
            Assert.Contains("offset", said, StringComparison.Ordinal);

            // The replica that is down might hold the only other copy of a row, so the damaged node keeps its store and goes on serving reads and writes.
            await through.AskAsync("INSERT INTO shop.cart (id, v) VALUES (-2, 'tea')");
            Assert.Single((await through.AskAsync("SELECT v FROM shop.cart WHERE id = -2")).Rows);
            Assert.False(damaged.HasExited);
            Assert.Empty(Directory.EnumerateDirectories(nodes[2].DataDirectory, "store.corrupt-*"));
        }

        await using var back = await nodes[0].StartUpAsync(OftenCompared);
        await damaged.LineAsync("It was set aside as ");
        await IsRefilledAsync(nodes[2], writes, back, second);
        var aside = Assert.Single(Directory.EnumerateDirectories(nodes[2].DataDirectory, "store.corrupt-*"));
        Assert.True(File.Exists(Path.Combine(aside, Path.GetFileName(table))));
    }

    [Fact]
    [Long]
    public async Task The_scrub_finds_corruption_in_an_unread_table_file()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start(OftenCompared);
        await using var second = nodes[1].Start(OftenCompared);
        var third = nodes[2].Start(OftenCompared);
        await Task.WhenAll(first.LineAsync(" Up: "), second.LineAsync(" Up: "), third.LineAsync(" Up: "));
        var writes = await WriteAsync(nodes[0], 500, 1_000);

        // A dirty Merkle tree leaf would be rehashed, which would find the damage before the scrub does.
        await Until.TrueAsync("the trees of the third have been read", async () => await NodeMetrics.OfAsync(nodes[2], NodeMetrics.DirtyLeaves) == 0);
        third.Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await third.ExitAsync());
        await third.DisposeAsync();

        // On an intact store the scrub runs to the end and leaves no files behind.
        await using (var scrubbed = await nodes[2].StartUpAsync("--Repair:Enabled=false", "--Trees:ScrubInterval=1s"))
        {
            await scrubbed.LineAsync("every block is intact");
            scrubbed.Signal(PosixSignalNumber.Terminate);
            Assert.Equal(0, await scrubbed.ExitAsync());
            Assert.DoesNotContain(scrubbed.Lines, line => line.Contains("scrub of the store did not finish", StringComparison.Ordinal));
        }

        Assert.False(Directory.Exists(nodes[2].StoreDirectory + ".scrub"));
        var table = Largest(nodes[2], "*.sst");
        Flip(table);
        await using var damaged = await nodes[2].StartUpAsync(OftenCompared, "--Trees:ScrubInterval=1s");
        Assert.Contains(Path.GetFileName(table), await damaged.LineAsync("The scrub of the store did not finish"), StringComparison.Ordinal);
        await damaged.LineAsync("It was set aside as ");
        await IsRefilledAsync(nodes[2], writes, first, second);
    }

    [Fact]
    [Long]
    public async Task After_corruption_on_all_nodes_a_new_cluster_forms_only_on_request()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        var processes = nodes.Select(static node => node.Start(OftenCompared)).ToList();
        await Task.WhenAll(processes.Select(static process => process.LineAsync(" Up: ")));
        var writes = await WriteAsync(nodes[0], 200, 100);
        foreach (var process in processes)
        {
            process.Signal(PosixSignalNumber.Kill);
            await process.ExitAsync();
            await process.DisposeAsync();
        }

        var logs = nodes.Select(static node => Largest(node, "*.log")).ToList();
        logs.ForEach(Flip);
        processes = [.. nodes.Select(static node => node.Start(OftenCompared))];
        foreach (var process in processes)
        {
            await process.LineAsync("It was set aside as ");
            await process.LineAsync("No cluster is formed: ");
            Assert.DoesNotContain(process.Lines, static line => line.Contains(" Up: ", StringComparison.Ordinal));
        }

        // Restore one node's store. The others find that node and recover all data from it.
        processes[0].Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await processes[0].ExitAsync());
        await processes[0].DisposeAsync();
        Restore(nodes[0], Path.GetFileName(logs[0]));
        processes[0] = nodes[0].Start(OftenCompared);
        await Task.WhenAll(processes.Select(static process => process.LineAsync(" Up: ")));
        await IsRefilledAsync(nodes[2], writes, processes[0], processes[1]);
        foreach (var process in processes)
        {
            await process.DisposeAsync();
        }

        // All data is lost for good. A new cluster is bootstrapped only when every former member has FormNewCluster set.
        foreach (var node in nodes)
        {
            Directory.Delete(node.StoreDirectory, recursive: true);
        }

        await using var first = nodes[0].Start("--FormNewCluster=true");
        await using var second = nodes[1].Start("--FormNewCluster=true");
        await using var third = nodes[2].Start();
        await first.LineAsync($"No cluster is formed: {nodes[2].Peer} ");
        third.Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await third.ExitAsync());
        await using var told = nodes[2].Start("--FormNewCluster=true");
        await Task.WhenAll(first.LineAsync(" Up: "), second.LineAsync(" Up: "), told.LineAsync(" Up: "));
    }

    private static void Restore(NodeConfiguration node, string flipped)
    {
        var aside = Assert.Single(Directory.EnumerateDirectories(node.DataDirectory, "store.corrupt-*"));
        Flip(Path.Combine(aside, flipped));
        Directory.Delete(node.StoreDirectory, recursive: true);
        Directory.Move(aside, node.StoreDirectory);
    }

    private static async Task<AcknowledgedWrites> WriteAsync(NodeConfiguration node, int count, int valueBytes)
    {
        await using var client = await Client.ConnectAsync(node.Cql);
        await client.CreateTableAsync(replicas: 3);
        var writes = new AcknowledgedWrites(node.Cql);
        await writes.WriteAsync(count, valueBytes, ConsistencyLevel.All);
        return writes;
    }

    /// <summary>Waits until the node has recovered, kills the other nodes, and verifies that the node alone has every write.</summary>
    private static async Task IsRefilledAsync(NodeConfiguration node, AcknowledgedWrites writes, params CoterieProcess[] others)
    {
        await Until.TrueAsync("the node serves, and is complete", async () => await NodeMetrics.OfAsync(node, NodeMetrics.IncompleteGroups) == 0);
        foreach (var other in others)
        {
            other.Signal(PosixSignalNumber.Kill);
            await other.ExitAsync();
        }

        await using var client = await Client.ConnectAsync(node.Cql);
        await writes.VerifyAsync(client, ConsistencyLevel.One);
    }

    private static string Largest(NodeConfiguration node, string pattern) =>
        new DirectoryInfo(node.StoreDirectory).EnumerateFiles(pattern).MaxBy(file => file.Length)!.FullName;

    private static void Flip(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite);
        file.Position = file.Length / 2;
        var before = file.ReadByte();
        file.Position--;
        file.WriteByte((byte)(before ^ 0x10));
    }
}
