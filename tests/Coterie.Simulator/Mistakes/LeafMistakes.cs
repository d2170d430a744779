using System.Buffers;
using Coterie.Simulator.Cluster;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Simulator.Mistakes;

/// <summary>An engine that stores other records for Merkle leaves than the node gives it.</summary>
public abstract class ChangedLeafRecords(IStorageEngine inner) : WrappedEngine(inner)
{
    /// <summary>Copies a batch, and replaces its leaves' records.</summary>
    /// <param name="change">Gets the stored record, which has a hash. Returns the one to store instead of the batch's.</param>
    protected StorageBatch Changed(StorageBatch batch, Func<LeafRecord, LeafRecord?> change, bool withRows = true)
    {
        var changed = new StorageBatch();
        foreach (var item in batch)
        {
            if (item is { Area: StorageArea.Trees, Operation: BatchOperation.Put } && Stored(StorageArea.Trees, item.Key) is { } bytes
                && LeafRecord.Read(bytes) is { HasHash: true } stored && change(stored) is { } record)
            {
                record.Put(changed, item.Key);
            }
            else if (withRows || item.Area != StorageArea.Data)
            {
                Append(changed, item);
            }
        }

        return changed;
    }

    protected byte[]? Stored(StorageArea area, ReadOnlySpan<byte> key)
    {
        var value = new ArrayBufferWriter<byte>();
        return Inner.Get(area, key, value, cachedOnly: false) == GetResult.Found ? value.WrittenSpan.ToArray() : null;
    }
}

/// <summary>Planted mistake: a sweep leaves a summed leaf's hash alone, or subtracts the removed rows from it.</summary>
public sealed class SweptSums(IStorageEngine inner, bool subtracts) : ChangedLeafRecords(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch)
    {
        UInt128 removed = 0;
        foreach (var item in batch)
        {
            if (item is { Area: StorageArea.Data, Operation: BatchOperation.Delete } && Stored(item.Area, item.Key) is { } row)
            {
                removed += LeafSum.Of(item.Key, row, now: default).Hash;
            }
        }

        return Inner.CommitAsync(removed == 0 ? batch : Changed(batch, stored => stored.State == LeafState.Summed
            ? stored with { Sum = stored.Sum with { Hash = stored.Sum.Hash - (subtracts ? removed : 0) } }
            : null));
    }
}

/// <summary>
/// Fails once after it has stored the Merkle records of some copied rows, but not the rows, as a crash during an ingestion does.
/// </summary>
/// <param name="isDue">Whether to fail now. It is asked for each batch of copied rows.</param>
/// <param name="sums">Planted mistake: the copied rows are added to their leaf's hash.</param>
public sealed class InterruptedIngestion(IStorageEngine inner, Func<bool> isDue, bool sums) : ChangedLeafRecords(inner)
{
    public override async ValueTask CommitAsync(StorageBatch batch)
    {
        if (HashOfCopies(batch) is not { } copied || !isDue())
        {
            await Inner.CommitAsync(batch);
            return;
        }

        await Inner.CommitAsync(Changed(
            batch,
            stored => sums ? new LeafRecord(LeafState.Summed, stored.Sum with { Hash = stored.Sum.Hash + copied }, Writes: 1) : null,
            withRows: false));
        throw new StorageFailedException("The ingestion was interrupted.");
    }

    private static UInt128? HashOfCopies(StorageBatch batch)
    {
        UInt128? hash = null;
        foreach (var item in batch)
        {
            if (item.Operation == BatchOperation.MergeSettled)
            {
                hash = (hash ?? 0) + LeafSum.Of(item.Key, item.Value, now: default).Hash;
            }
        }

        return hash;
    }
}

/// <summary>
/// Planted mistake: a snapshot lacks the last batch of rows. A leaf that is read from it drops those writes, since they are not among the
/// later ones either.
/// </summary>
public sealed class EarlySnapshots(IStorageEngine inner) : WrappedEngine(inner)
{
    private IEngineSnapshot? _early;

    public override ValueTask CommitAsync(StorageBatch batch)
    {
        foreach (var item in batch)
        {
            if (item.Area == StorageArea.Data)
            {
                _early?.Dispose();
                _early = Inner.OpenSnapshot();
                break;
            }
        }

        return Inner.CommitAsync(batch);
    }

    public override IEngineSnapshot OpenSnapshot() => Interlocked.Exchange(ref _early, null) ?? Inner.OpenSnapshot();
}
