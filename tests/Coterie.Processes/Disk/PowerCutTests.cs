using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Disk;

/// <summary>With the default sync mode, a power cut loses no acknowledged write, and the nodes start again by themselves.</summary>
public sealed class PowerCutTests : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<CoterieProcess> _processes = [];

    public async ValueTask DisposeAsync()
    {
        await KillAllAsync();
        _directory.Dispose();
    }

    [Fact]
    [Long]
    public async Task Nodes_whose_file_systems_lose_power_amid_large_batches_keep_every_acknowledged_write()
    {
        const int Cuts = 5;
        const int Writers = 6;
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        var disks = nodes.Select(static node => new LoopDisk(node)).ToList();
        Assert.SkipUnless(disks.TrueForAll(static disk => disk.TryFormat()), "This needs root, loop devices and mkfs.ext4.");
        var writers = Enumerable.Range(0, Writers).Select(i => new AcknowledgedWrites(nodes[i % 3].Cql, firstId: i * 1_000_000)).ToList();
        await StartAllAsync();
        await using (var client = await Client.ConnectAsync(nodes[0].Cql))
        {
            await client.CreateTableAsync(replicas: 3);
        }

        for (var cut = 0; cut < Cuts; cut++)
        {
            await VerifyAsync();
            var before = writers.Sum(static writer => writer.Count);
            var writing = writers.ConvertAll(static writer => writer.UntilRefusedAsync(200_000, ConsistencyLevel.Quorum));
            await Until.TrueAsync("the writers are under way", () => writers.Sum(static writer => writer.Count) > before + (5 * Writers));

            foreach (var (disk, process) in disks.Zip(_processes))
            {
                disk.CutPower(process);
            }

            await KillAllAsync();
            await Task.WhenAll(writing);
            await StartAllAsync();
            var directories = disks.Zip(_processes, static (disk, process) => disk.SeenThrough(process));
            Assert.Empty(directories.SelectMany(static directory => Directory.GetDirectories(directory, "store.corrupt-*")));
        }

        await VerifyAsync();

        async Task StartAllAsync()
        {
            foreach (var disk in disks)
            {
                _processes.Add(await disk.StartAsync());
            }

            await Task.WhenAll(_processes.Select(static process => process.LineAsync(" Up: ")));
        }

        async Task VerifyAsync()
        {
            foreach (var (writer, node) in writers.Zip([.. nodes, .. nodes]))
            {
                await using var client = await Client.ConnectAsync(node.Cql);
                await client.EventuallyAsync("SELECT id FROM shop.cart WHERE id = -1", ConsistencyLevel.All);
                await writer.VerifyAsync(client, ConsistencyLevel.Quorum);
            }
        }
    }

    /// <summary>A real cut seldom leaves this, so it is planted: the disk has a batch's length, but none of its data.</summary>
    [Fact]
    public async Task A_node_whose_log_ends_in_zeros_serves_all_its_rows_and_status_says_so()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        var writes = new AcknowledgedWrites(node.Cql);
        _processes.Add(await node.StartUpAsync());
        await using (var client = await Client.ConnectAsync(node.Cql))
        {
            await client.CreateTableAsync(replicas: 1);
        }

        await writes.WriteAsync(50, 200, ConsistencyLevel.One);
        await KillAllAsync();
        var log = Directory.GetFiles(node.StoreDirectory, "*.log").Max(StringComparer.Ordinal)!;
        await File.AppendAllBytesAsync(log, new byte[40_000], TestContext.Current.CancellationToken);

        _processes.Add(await node.StartUpAsync());

        await using var reader = await Client.ConnectAsync(node.Cql);
        await writes.VerifyAsync(reader, ConsistencyLevel.One);
        var kept = Assert.Single(Directory.GetFiles(node.StoreDirectory, "cut-*"));
        Assert.Contains(kept, await StatusAsync(), StringComparison.Ordinal);
        File.SetLastWriteTimeUtc(kept, File.GetLastWriteTimeUtc(kept).AddDays(-2));
        Assert.DoesNotContain("torn-log", await StatusAsync(), StringComparison.Ordinal);

        async Task<string> StatusAsync() => (await CoterieCommand.RunAsync("status", "--contact", node.Address.ToString())).Output;
    }

    private async Task KillAllAsync()
    {
        _processes.ForEach(static process => process.Kill());
        foreach (var process in _processes)
        {
            await process.DisposeAsync();
        }

        _processes.Clear();
    }
}
