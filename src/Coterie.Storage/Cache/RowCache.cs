using System.IO.Hashing;
using System.Numerics;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Storage.Writer;

namespace Coterie.Storage.Cache;

/// <summary>A cache of recently read, fully merged rows of <see cref="StorageArea.Data"/>, including absent keys. It serves
/// clients' point reads and the <see cref="FirstRows"/> of partitions; other scans, sweeps and comparisons bypass it.
/// Acknowledged data is always in the engine.</summary>
/// <remarks>Invariant: the cache returns what the engine would. From <see cref="BeginWrite"/> until a batch ends, the batch's keys are read from the engine and
/// not cached; <see cref="EndWrite"/> then applies the batch to the cache. A reader caches a value only if no batch that writes its key overlapped the read;
/// otherwise data that the engine has dropped could stay cached.</remarks>
public sealed class RowCache : IWriteListener
{
    private const int ShardsMax = 16;

    /// <summary>The minimum shard size. Sharding reduces lock contention, but a smaller shard could not hold a large row.</summary>
    private const long ShardBytesMin = CacheTable.SegmentsMin * (long)CacheTable.SegmentBytesMax;

    private readonly IStorageEngine _engine;
    private readonly RowMergeFunction _merge;
    private readonly CacheShard[] _shards;
    private readonly PooledBuffer _merged = new();
    private readonly BlockCacheOdds _odds = new();

    /// <param name="engine">The engine that is read on a miss.</param>
    /// <param name="merge">The engine's merge function.</param>
    /// <param name="bytes">The memory limit. Memory is allocated as needed.</param>
    public RowCache(IStorageEngine engine, RowMergeFunction merge, long bytes)
    {
        _engine = engine;
        _merge = merge;
        _shards = new CacheShard[Math.Min(ShardsMax, 1 << BitOperations.Log2((ulong)Math.Max(1, bytes / ShardBytesMin)))];
        for (var i = 0; i < _shards.Length; i++)
        {
            _shards[i] = new CacheShard(bytes / _shards.Length);
        }
    }

    /// <summary>The numbers of cache hits and misses, including lookups of absent rows.</summary>
    public (long Hits, long Misses) Lookups
    {
        get
        {
            var (hits, misses) = (0L, 0L);
            foreach (var shard in _shards)
            {
                hits += shard.Hits;
                misses += shard.Misses;
            }

            return (hits, misses);
        }
    }

    /// <summary>The number of bytes allocated.</summary>
    public long Bytes => _shards.Sum(static shard => shard.Bytes);

    /// <summary>Like <see cref="IStorageReader.Get"/> on <see cref="StorageArea.Data"/>, but through the cache.</summary>
    /// <param name="selector">Selects the needed part of the row. The whole row may be returned anyway.</param>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public GetResult Get(ReadOnlySpan<byte> key, PooledBuffer destination, bool cachedOnly, IRowSelector? selector = null)
    {
        var hash = XxHash3.HashToUInt64(key);
        var shard = ShardOf(hash);
        if (shard.TryGet(hash, key, destination, cachedOnly, selector, out var found, out var permit))
        {
            return found;
        }

        if (cachedOnly && _odds.TakeSkip())
        {
            return GetResult.NotCached;
        }

        var before = destination.Length;
        var result = _engine.Get(StorageArea.Data, key, destination, cachedOnly);
        if (cachedOnly)
        {
            _odds.Note(result);
        }

        if (result != GetResult.NotCached)
        {
            shard.Add(hash, key, result == GetResult.Found, destination.Span[before..], permit, isSelected: selector is not null);
        }

        return result;
    }

    /// <summary>Whether the row was too long to cache when last read. A scan can return such a row without copying it.</summary>
    public bool IsTooLong(ReadOnlySpan<byte> key)
    {
        var hash = XxHash3.HashToUInt64(key);
        return ShardOf(hash).IsTooLong(hash, key);
    }

    /// <summary>Replaces the buffer's contents with a partition's <see cref="FirstRows"/>, if that many, or all, are cached.</summary>
    /// <param name="partition">The partition's data key prefix.</param>
    /// <param name="permit">After a miss, lets the caller cache the rows of a scan that it opens after this call.</param>
    public bool TryGetFirstRows(ReadOnlySpan<byte> partition, bool isReversed, int rows, PooledBuffer destination, out CachePermit permit)
    {
        var hash = XxHash3.HashToUInt64(FirstRows.KeyOf(partition));
        return ShardOf(hash).TryGetFirstRows(hash, partition, isReversed, rows, destination, out permit);
    }

    /// <summary>Caches encoded <see cref="FirstRows"/>, unless a write to the partition has overlapped their scan.</summary>
    public void AddFirstRows(ReadOnlySpan<byte> rows, in CachePermit permit)
    {
        var key = FirstRows.KeyOf(new FirstRows(rows).Partition);
        var hash = XxHash3.HashToUInt64(key);
        ShardOf(hash).AddFirstRows(hash, key, rows, permit);
    }

    public void RemoveFirstRows(ReadOnlySpan<byte> partition)
    {
        var hash = XxHash3.HashToUInt64(FirstRows.KeyOf(partition));
        ShardOf(hash).Remove(hash, FirstRows.KeyOf(partition));
    }

    /// <inheritdoc/>
    public void BeginWrite(StorageBatch batch)
    {
        Prefetch(batch);
        foreach (var item in batch)
        {
            if (item.Area != StorageArea.Data)
            {
                continue;
            }

            if (item.Operation == BatchOperation.DeleteRange)
            {
                Array.ForEach(_shards, static shard => shard.Close());
            }
            else
            {
                var hash = XxHash3.HashToUInt64(item.Key);
                ShardOf(hash).Hide(hash, item.Key);
                if (item.Key.Length > DataKey.TokenStartBytes)
                {
                    hash = XxHash3.HashToUInt64(FirstRows.KeyOf(item.Key));
                    ShardOf(hash).Hide(hash, FirstRows.KeyOf(item.Key));
                }
            }
        }
    }

    /// <inheritdoc/>
    public void EndWrite(StorageBatch batch, bool isApplied)
    {
        Prefetch(batch);
        foreach (var item in batch)
        {
            if (item.Area != StorageArea.Data)
            {
                continue;
            }

            if (item.Operation == BatchOperation.DeleteRange)
            {
                Array.ForEach(_shards, static shard => shard.Open());
            }
            else
            {
                var hash = XxHash3.HashToUInt64(item.Key);
                ShardOf(hash).Show(hash, item, isApplied, _merge, _merged);
                if (item.Key.Length > DataKey.TokenStartBytes)
                {
                    hash = XxHash3.HashToUInt64(FirstRows.KeyOf(item.Key));
                    ShardOf(hash).ShowFirstRows(hash, item, isApplied, _merge, _merged);
                }
            }
        }
    }

    // Fetches the batch's slots and entries. With no lock between two keys, the processor waits for the memory of many at once.
    private void Prefetch(StorageBatch batch)
    {
        foreach (var item in batch)
        {
            if (item.Area == StorageArea.Data && item.Key.Length > DataKey.TokenStartBytes)
            {
                var (row, firstRows) = (XxHash3.HashToUInt64(item.Key), XxHash3.HashToUInt64(FirstRows.KeyOf(item.Key)));
                ShardOf(row).Prefetch(row);
                ShardOf(firstRows).Prefetch(firstRows);
            }
        }
    }

    private CacheShard ShardOf(ulong hash) => _shards[(int)(hash >> 60) & (_shards.Length - 1)];
}
