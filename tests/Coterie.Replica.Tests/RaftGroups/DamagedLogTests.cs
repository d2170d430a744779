using System.Collections.Frozen;
using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>Tests a Raft log in a real store whose newest file is damaged or truncated after a kill. Loading must fail and name the file, or lose nothing.
/// The exception is a torn last write, which was never acknowledged and is dropped whole: its vote together with its entries.</summary>
public sealed class DamagedLogTests : IDisposable
{
    private const int Entries = 60;
    private const int Places = 20;
    private static readonly GroupId Group = new(7);
    private readonly string _root = Directory.CreateTempSubdirectory("coterie-groups-").FullName;
    private int _copies;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Only_a_sole_member_starts_after_a_bad_block_and_stores_that_start()
    {
        var (path, random) = (Path.Combine(_root, "flushed"), new Random(1));
        await using (var engine = Open(path))
        {
            var entries = Enumerable.Range(1, 500).Select(index => new RaftEntry(
                new LogPosition(index, 1),
                RaftEntryKind.Command,
                GroupCommand.Encode(ReplicaFixture.Mutation("key", (TestData.RowKey(1), TestData.Value(1, random.GetHexString(500)))), index, FrozenSet<ColumnId>.Empty)));
            await AppendAsync(engine, new GroupStore(Group), new RaftWrite(new HardState(1, 0), [.. entries]));
        }

        var file = new DirectoryInfo(path).EnumerateFiles("*.sst").MaxBy(static one => one.Length)!.FullName;
        var bytes = File.ReadAllBytes(file);
        bytes[bytes.Length / 2] ^= 0x10;
        File.WriteAllBytes(file, bytes);
        await using var damaged = Open(path);
        var store = new GroupStore(Group);
        Assert.Throws<StorageCorruptException>(() => store.Load(damaged, founders: 1, lastLoss: 0));

        var log = store.Load(damaged, founders: 1, lastLoss: 0, alone: Membership.Only(0)).Log;
        await AppendAsync(damaged, store, new RaftWrite(new HardState(2, 0), []));

        Assert.InRange(log.Before.Index, 200, 300);
        Assert.Equal(500, log.LastIndex);
        Assert.Equal(log.Before, new GroupStore(Group).Load(damaged, founders: 1, lastLoss: 0).Log.Before);

        static async Task AppendAsync(RocksEngine engine, GroupStore store, RaftWrite write)
        {
            var batch = new StorageBatch();
            store.Append(batch, write);
            await engine.CommitAsync(batch);
        }
    }

    [Fact]
    public async Task A_flipped_bit_is_refused_with_the_file_name_or_loses_nothing()
    {
        var (image, log, intact) = await KilledAsync();
        var refused = 0;
        for (var i = 0; i < Places; i++)
        {
            // Offsets from the first byte to the last. At the very end a corrupt length looks like a torn write.
            var at = (int)((long)i * (intact.Length - 1) / (Places - 1));
            byte[] damaged = [.. intact];
            damaged[at] ^= 0x10;
            try
            {
                var loaded = await LoadAsync(image, log, damaged);
                Assert.Equal((Entries, new HardState(Entries, 1)), (loaded.Log.LastIndex, loaded.State));
            }
            catch (StorageCorruptException refusal)
            {
                refused++;
                Assert.Contains(log, refusal.Message, StringComparison.Ordinal);
            }
        }

        Assert.InRange(refused, Places - 3, Places);
    }

    [Fact]
    public async Task A_torn_tail_loses_only_whole_writes_beyond_the_cut()
    {
        var (image, log, intact) = await KilledAsync();
        var last = 0L;
        for (var i = 0; i < Places; i++)
        {
            var length = (int)((long)i * intact.Length / (Places - 1));
            var loaded = await LoadAsync(image, log, intact[..length]);

            // Each term's hard state was written with its entry, and all writes are about the same size.
            Assert.Equal(loaded.Log.LastIndex, loaded.State.Term);
            Assert.InRange(loaded.Log.LastIndex, Math.Max(last, ((long)length * Entries / intact.Length) - 2), Entries);
            last = loaded.Log.LastIndex;
        }

        Assert.Equal(Entries, last);
    }

    /// <summary>Returns the image of a store killed after its last sync, and the name and bytes of its log.</summary>
    private async Task<(string Image, string Log, byte[] Bytes)> KilledAsync()
    {
        var image = Path.Combine(_root, "image");
        await WriteAsync(Path.Combine(_root, "store"), image);
        var log = Directory.GetFiles(image, "*.log").Single(static file => new FileInfo(file).Length > 0);
        return (image, Path.GetFileName(log), await File.ReadAllBytesAsync(log, TestContext.Current.CancellationToken));
    }

    /// <summary>Loads the group from a copy of the image whose log is replaced by <paramref name="bytes"/>.</summary>
    private async Task<StoredGroup> LoadAsync(string image, string log, byte[] bytes)
    {
        var copy = Path.Combine(_root, $"copy{++_copies}");
        Copy(image, copy);
        await File.WriteAllBytesAsync(Path.Combine(copy, log), bytes, TestContext.Current.CancellationToken);
        await using var engine = Open(copy);
        return new GroupStore(Group).Load(engine, 3, 0);
    }

    /// <summary>Writes and syncs one entry per term, then copies the files to <paramref name="image"/>.</summary>
    private static async Task WriteAsync(string store, string image)
    {
        await using var engine = Open(store);
        var group = new GroupStore(Group);
        var mutation = ReplicaFixture.Mutation("key", (TestData.RowKey(1), TestData.Value(1, new string('v', 100))));
        for (var index = 1; index <= Entries; index++)
        {
            var batch = new StorageBatch();
            var entry = new RaftEntry(new LogPosition(index, index), RaftEntryKind.Command, GroupCommand.Encode(mutation, index, FrozenSet<ColumnId>.Empty));
            group.Append(batch, new RaftWrite(new HardState(index, 1), [entry]));
            await engine.CommitAsync(batch);
        }

        // This continuation runs on the commit thread. Free that thread, so that it can append the record that seals the commit to the log.
        await Task.Yield();
        var written = Bytes(store);
        Assert.True(SpinWait.SpinUntil(() => Bytes(store) > written, TimeSpan.FromSeconds(30)), "the last commit was not sealed within 30 s");
        Copy(store, image);
    }

    private static long Bytes(string store) => Directory.GetFiles(store, "*.log").Sum(static file => new FileInfo(file).Length);

    private static RocksEngine Open(string path) => RocksEngine.Open(
        new RocksOptions { Path = path, BlockCacheBytes = 8 << 20, WriteBufferBytes = 4 << 20, SealAfter = TimeSpan.FromMilliseconds(500) }, RowMerge.Merge, NullLogger<RocksEngine>.Instance);

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from).Where(static file => Path.GetFileName(file) != "LOCK"))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }
}
