using System.Globalization;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests.Delays;

/// <summary>Tests the read with which the RocksDB engine measures its disk.</summary>
public sealed class DiskProbeTests
{
    private const string ThreadCounters = "/proc/thread-self/io";

    [Fact]
    public async Task Repeated_probes_read_from_the_device()
    {
        await using var store = new TemporaryStore();
        await using var engine = Open(store);
        var isCounted = File.Exists(ThreadCounters) && new DriveInfo(store.Path).DriveFormat is "ext2" or "ext3" or "ext4" or "xfs";
        Assert.SkipUnless(isCounted, "Needs Linux's I/O accounting, and a temporary directory on ext4 or XFS");

        // The first probe leaves the file in the page cache. The kernel may keep a page that is in use, so not every probe counts.
        var before = await ProbeAsync(engine, BytesReadFromDevices);
        var after = before;
        for (var i = 0; i < 20; i++)
        {
            after = await ProbeAsync(engine, BytesReadFromDevices);
        }

        Assert.InRange(after - before, 10 * 512, long.MaxValue);
    }

    [Fact]
    public async Task A_probe_ends_if_its_file_cannot_be_read()
    {
        await using var store = new TemporaryStore();
        await using var engine = Open(store);
        File.Delete(Path.Combine(store.Path, "CURRENT"));

        Assert.Equal(1, await ProbeAsync(engine, static () => 1));
    }

    private static RocksEngine Open(TemporaryStore store) =>
        TemporaryStore.Open(store.Options, static (_, right, destination) => destination.Write(right));

    /// <summary>Probes the disk, and then calls the function on the probe's thread.</summary>
    private static Task<long> ProbeAsync(RocksEngine engine, Func<long> then)
    {
        var work = new Work(then);
        Assert.True(engine.TryProbeDisk(work));
        return work.Done.Task.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
    }

    private static long BytesReadFromDevices()
    {
        var counter = File.ReadLines(ThreadCounters).Single(static line => line.StartsWith("read_bytes:", StringComparison.Ordinal));
        return long.Parse(counter.Split(' ')[1], CultureInfo.InvariantCulture);
    }

    private sealed class Work(Func<long> run) : IStorageWork
    {
        public TaskCompletionSource<long> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Run() => Done.SetResult(run());
    }
}
