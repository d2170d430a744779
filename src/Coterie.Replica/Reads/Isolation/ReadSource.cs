using Coterie.Model.Pooling;
using Coterie.Replica.Reads.Tombstones;
using Coterie.Storage;
using Coterie.Storage.Cache;

namespace Coterie.Replica.Reads.Isolation;

/// <summary>Supplies one read with entries: the current ones through the caches, or those of a snapshot.</summary>
internal sealed class ReadSource(IStorageEngine engine, RowCache rows, TombstoneCache tombstones)
{
    /// <summary>The snapshot to read from; null to read the current state.</summary>
    public ReadSnapshot? Snapshot { get; set; }

    public IStorageReader Store => Snapshot?.Store ?? engine;

    /// <summary>The row cache; null for a snapshot, which neither uses nor fills it.</summary>
    public RowCache? Rows => Snapshot is null ? rows : null;

    public TombstoneCache Tombstones => tombstones;

    /// <inheritdoc cref="RowCache.Get"/>
    public GetResult Get(ReadOnlySpan<byte> key, PooledBuffer destination, bool cachedOnly, IRowSelector? selector) => Snapshot is null
        ? rows.Get(key, destination, cachedOnly, selector)
        : Snapshot.Store.Get(StorageArea.Data, key, destination, cachedOnly);

    /// <inheritdoc cref="RowCache.IsTooLong"/>
    public bool IsTooLong(ReadOnlySpan<byte> key) => rows.IsTooLong(key);

    /// <inheritdoc cref="TombstoneCache.RangesOf"/>
    public RangeTree? RangesOf(ReadOnlySpan<byte> prefix) => Snapshot is null ? tombstones.RangesOf(prefix) : Snapshot.RangesOf(prefix);

    /// <inheritdoc cref="TombstoneCache.Watch"/>
    public WriteWatch Watch(ReadOnlySpan<byte> prefix) =>
        Snapshot is null ? tombstones.Watch(prefix) : TombstoneCache.WatchOfPast(prefix, Snapshot.DeadRangesOf(prefix));
}
