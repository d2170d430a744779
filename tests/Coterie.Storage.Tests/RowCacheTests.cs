using Coterie.Contracts;
using Coterie.Model.Pooling;
using Coterie.Storage.Cache;
using Coterie.Storage.Memory;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests;

/// <summary>The cache agrees with the engine under concurrent writes and stays within its memory limit.</summary>
public sealed class RowCacheTests
{
    private const int Keys = 60;

    private static readonly TimeSpan Sync = TimeSpan.FromMilliseconds(1);

    [Theory]
    [InlineData(1 << 20)]
    [InlineData(64 << 10)]
    [InlineData(0)]
    public async Task Reads_match_the_engine_before_during_and_after_every_batch(int bytes)
    {
        var (disk, time, random) = (new MemoryDisk(), new FakeTimeProvider(), new Random(bytes));
        await using var engine = new MemoryEngine(disk, time, () => Sync, ByteSetJoin.Merge);
        var cache = new RowCache(engine, ByteSetJoin.Merge, bytes);
        for (var round = 0; round < 3_000; round++)
        {
            var batch = BatchOf(random);
            disk.NoSpace = random.Next(10) == 0;
            cache.BeginWrite(batch);
            var commit = engine.CommitAsync(batch).AsTask();
            AssertEqual(engine, cache, random);
            time.Advance(Sync);
            var isApplied = await IsAppliedAsync(commit);
            AssertEqual(engine, cache, random);
            cache.EndWrite(batch, isApplied);
            AssertEqual(engine, cache, random);
        }

        var (hits, misses) = cache.Lookups;
        Assert.Equal(bytes > 0, hits > misses / 10);
        Assert.InRange(cache.Bytes, 0, bytes + (16 << 10));
    }

    /// <summary>Rows only grow in this test, so a reader must never see a row shrink. It must also see every durable write.</summary>
    [Fact]
    public async Task Concurrent_reads_are_monotonic_and_see_all_durable_writes()
    {
        await using var store = new TemporaryStore();
        await using var engine = TemporaryStore.Open(store.Options, ByteSetJoin.Merge);
        var cache = new RowCache(engine, ByteSetJoin.Merge, 64 << 10);
        var durable = new int[Keys];
        using var ending = new CancellationTokenSource();
        var readers = Enumerable.Range(0, 3).Select(seed => Task.Run(() => ReadOn(cache, durable, new Random(seed), ending.Token))).ToList();
        var batch = new StorageBatch();
        for (var length = 1; length <= 200; length++)
        {
            batch.Clear();
            for (var key = 0; key < Keys; key++)
            {
                batch.Merge(StorageArea.Data, [(byte)key], [(byte)length]);
            }

            cache.BeginWrite(batch);
            await engine.CommitAsync(batch);
            cache.EndWrite(batch, isApplied: true);
            Array.ForEach(Enumerable.Range(0, Keys).ToArray(), key => Volatile.Write(ref durable[key], length));

            // Keys are cached only between batches, where a busy machine may never run the readers.
            var row = new PooledBuffer();
            cache.Get([0], row, cachedOnly: false);
            Assert.Equal(length, row.Length);
        }

        await ending.CancelAsync();
        Assert.All(await Task.WhenAll(readers), static reads => Assert.True(reads > 0));
        Assert.True(cache.Lookups.Hits > 0);
    }

    private static long ReadOn(RowCache cache, int[] durable, Random random, CancellationToken ending)
    {
        var seen = new int[Keys];
        var row = new PooledBuffer();
        var reads = 0L;
        do
        {
            var key = random.Next(Keys);
            var least = Math.Max(seen[key], Volatile.Read(ref durable[key]));
            row.Truncate(0);
            cache.Get([(byte)key], row, cachedOnly: false);
            Assert.True(row.Length >= least, $"key {key}: {row.Length} after {least}");
            seen[key] = row.Length;
            reads++;
        }
        while (!ending.IsCancellationRequested);
        return reads;
    }

    private static StorageBatch BatchOf(Random random)
    {
        var batch = new StorageBatch();
        for (var i = random.Next(1, 5); i > 0; i--)
        {
            byte[] key = [(byte)random.Next(Keys)];
            byte[] value = [.. Enumerable.Range(0, random.Next(1, random.Next(10) == 0 ? 250 : 20)).Select(n => (byte)n)];
            switch (random.Next(24))
            {
                case 0:
                    batch.DeleteRange(StorageArea.Data, key, [(byte)random.Next(Keys)]);
                    break;
                case < 3:
                    batch.Delete(StorageArea.Data, key);
                    break;
                case < 5:
                    batch.Put(StorageArea.Data, key, value);
                    break;
                case 5:
                    batch.Put(StorageArea.Local, key, value);
                    break;
                default:
                    batch.Merge(StorageArea.Data, key, value);
                    break;
            }
        }

        return batch;
    }

    private static async Task<bool> IsAppliedAsync(Task commit)
    {
        try
        {
            await commit;
            return true;
        }
        catch (StorageFullException)
        {
            return false;
        }
    }

    private static void AssertEqual(MemoryEngine engine, RowCache cache, Random random)
    {
        var (expected, found) = (new PooledBuffer(), new PooledBuffer());
        for (var i = 0; i < 10; i++)
        {
            byte[] key = [(byte)random.Next(Keys)];
            expected.Truncate(0);
            found.Truncate(0);
            Assert.Equal(engine.Get(StorageArea.Data, key, expected, cachedOnly: false), cache.Get(key, found, cachedOnly: false));
            Assert.Equal(expected.Span, found.Span);
        }
    }
}
