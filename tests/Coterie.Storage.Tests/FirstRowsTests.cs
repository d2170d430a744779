using Coterie.Contracts;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Storage.Cache;
using Coterie.Storage.Memory;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests;

/// <summary>The cached first rows of a partition are always those that a scan of the engine would begin with.</summary>
public sealed class FirstRowsTests
{
    private const byte Row = (byte)EntryKind.Row;

    private readonly Random _random = new(1);
    private readonly Queue<(PooledBuffer Rows, CachePermit Permit)> _scanned = [];

    [Theory]
    [InlineData(1 << 20)]
    [InlineData(8 << 10)]
    public async Task Cached_rows_match_the_engine_before_during_and_after_every_batch(int bytes)
    {
        await using var engine = new MemoryEngine(new MemoryDisk(), new FakeTimeProvider(), () => TimeSpan.Zero, ByteSetJoin.Merge);
        var cache = new RowCache(engine, ByteSetJoin.Merge, bytes);
        for (var round = 0; round < 10_000; round++)
        {
            var (batch, isApplied) = (NextBatch(), _random.Next(10) > 0);
            cache.BeginWrite(batch);
            Read(engine, cache);
            await engine.CommitAsync(isApplied ? batch : new StorageBatch());
            Read(engine, cache);
            cache.EndWrite(batch, isApplied);
            Read(engine, cache);
        }

        Assert.InRange(cache.Lookups.Hits, 3_000, long.MaxValue);
        Assert.InRange(cache.Bytes, 0, bytes + 1024);
    }

    /// <summary>One of seven partitions, of which two have the same token.</summary>
    private byte[] NextPartition()
    {
        var number = _random.Next(7);
        return [.. new byte[DataKey.TokenStartBytes - 1], (byte)(number % 6), (byte)number];
    }

    private StorageBatch NextBatch()
    {
        var batch = new StorageBatch();
        for (var i = _random.Next(3); i >= 0; i--)
        {
            var partition = NextPartition();
            byte[] key = [.. partition, _random.Next(10) == 0 ? (byte)EntryKind.RangeTombstone : Row, (byte)_random.Next(8)];
            byte[] value = [(byte)_random.Next(256)];
            switch (_random.Next(200))
            {
                case 0:
                    batch.DeleteRange(StorageArea.Data, partition, key);
                    break;
                case < 50:
                    batch.Delete(StorageArea.Data, key);
                    break;
                case < 70:
                    batch.Put(StorageArea.Data, key, value);
                    break;
                default:
                    batch.Merge(StorageArea.Data, key, value);
                    break;
            }
        }

        return batch;
    }

    /// <summary>Checks a hit against the engine. After a miss, offers the scanned rows to the cache, often some batches later.</summary>
    private void Read(MemoryEngine engine, RowCache cache)
    {
        while (_random.Next(3) > 0 && _scanned.TryDequeue(out var earlier))
        {
            cache.AddFirstRows(earlier.Rows.Span, earlier.Permit);
        }

        var (partition, limit, buffer) = (NextPartition(), _random.Next(1, 8), new PooledBuffer());
        var isReversed = partition[^1] % 2 == 1 || _random.Next(20) == 0;
        var isCached = cache.TryGetFirstRows(partition, isReversed, limit, buffer, out var permit);
        using var cursor = engine.Scan(StorageArea.Data, [.. partition, Row], [.. partition, Row + 1], isReversed);
        if (isCached)
        {
            var rows = new FirstRows(buffer.Span);
            for (; rows.MoveNext(); limit--)
            {
                Assert.True(cursor.MoveNext());
                Assert.Equal(cursor.Key[partition.Length..], rows.EntryKey);
                Assert.Equal(cursor.Value, rows.Row);
            }

            Assert.True(rows.IsComplete ? !cursor.MoveNext() : limit <= 0);
            return;
        }

        Assert.True(FirstRows.TryBegin(partition, isReversed, buffer));
        for (; limit > 0 && cursor.MoveNext(); limit--)
        {
            Assert.True(FirstRows.TryAppend(cursor.Key[partition.Length..], cursor.Value, buffer));
        }

        if (limit > 0)
        {
            FirstRows.MarkComplete(buffer);
        }

        _scanned.Enqueue((buffer, permit));
    }
}
