using System.Buffers;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>The engine when memory or space is short.</summary>
public sealed class RocksResourceTests
{
    [Fact]
    public void Stores_that_share_a_disk_leave_room_for_all_their_reserves()
    {
        const long Reserve = 1 << 20;
        var directory = Directory.CreateTempSubdirectory("coterie-space-");
        var shared = new SpaceGuard(directory.FullName, Reserve, static () => Reserve, stores: 3);

        Assert.Null(new SpaceGuard(directory.FullName, Reserve, static () => Reserve).Problem(known: 5 * Reserve));
        Assert.NotNull(shared.Problem(known: 5 * Reserve));
        Assert.Null(shared.Problem(known: 6 * Reserve));
        directory.Delete();
    }

    [Theory]
    [InlineData(100, 128)]
    [InlineData(1_024, 256)]
    [InlineData(1_000_000, 512)]
    public void A_small_disk_runs_out_later_than_a_large_one(long sizeMiB, long freeMiB) =>
        Assert.Equal(freeMiB << 20, new SpaceGuard(Path.GetTempPath(), 64 << 20, static () => 0).RunningOutBytes(sizeMiB << 20));

    [Fact]
    public async Task A_merge_is_retried_when_out_of_memory_and_a_failed_merge_is_not_corruption()
    {
        await using var store = new TemporaryStore();
        var failures = new Queue<Exception>([new InsufficientMemoryException(), new InsufficientMemoryException()]);
        await using var engine = TemporaryStore.Open(store.Options, (_, right, destination) => destination.Write(failures.TryDequeue(out var failure) ? throw failure : right));
        var batch = new StorageBatch();
        batch.Merge(StorageArea.Data, "row"u8, "a"u8);
        batch.Merge(StorageArea.Data, "row"u8, "b"u8);
        await engine.CommitAsync(batch);

        Assert.Equal(GetResult.Found, Read());
        failures.Enqueue(new InvalidOperationException());
        Assert.Throws<StorageFailedException>(() => Read());
        Assert.False(engine.Damaged.IsCompleted);

        GetResult Read() => engine.Get(StorageArea.Data, "row"u8, new ArrayBufferWriter<byte>(), cachedOnly: false);
    }

    [Fact]
    public async Task A_full_disk_accepts_a_range_deletion_and_its_space_is_freed()
    {
        await using var store = new TemporaryStore();
        var (batch, value) = (new StorageBatch(), new byte[1024 * 1024]);
        await using (var engine = Open(store.Options))
        {
            for (byte row = 0; row < 12; row++)
            {
                new Random(row).NextBytes(value);
                batch.Put(StorageArea.Data, [0, 0, 0, (byte)(row == 0 ? 2 : 1), row], value);
            }

            await engine.CommitAsync(batch);
        }

        await using var full = Open(store.Options with { FreeBytesMin = 1L << 50 });
        batch.Clear();
        batch.DeleteRange(StorageArea.Data, [0, 0, 0, 1], [0, 0, 0, 2]);
        Assert.True(full.IsFull);
        await Assert.ThrowsAsync<StorageFullException>(async () => await full.CommitAsync(batch));
        batch.MayUseReserve = true;
        await full.CommitAsync(batch);

        Assert.True(SpinWait.SpinUntil(() => full.ApproximateBytes() < 2 * value.Length, TimeSpan.FromMinutes(1)));
        Assert.Equal(GetResult.Found, full.Get(StorageArea.Data, [0, 0, 0, 2, 0], new ArrayBufferWriter<byte>(), cachedOnly: false));

        static RocksEngine Open(RocksOptions options) => TemporaryStore.Open(options, static (_, right, destination) => destination.Write(right));
    }

    [Fact]
    public async Task A_disk_that_cannot_take_even_a_small_file_refuses_a_write_that_may_use_the_reserve()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the reserve is tested only on Linux");
        await using var store = new TemporaryStore();
        await using var full = TemporaryStore.Open(store.Options with { FreeBytesMin = 1L << 50 }, static (_, _, _) => { });
        File.CreateSymbolicLink(Path.Combine(store.Path, SpaceGuard.ReserveFile), Path.Combine("missing", "file"));
        var batch = new StorageBatch { MayUseReserve = true };
        batch.DeleteRange(StorageArea.Data, [0, 0, 0, 1], [0, 0, 0, 2]);

        await Assert.ThrowsAsync<StorageFullException>(async () => await full.CommitAsync(batch));
    }
}
