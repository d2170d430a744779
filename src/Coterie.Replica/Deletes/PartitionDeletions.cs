using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Deletes;

/// <summary>Loads the partition deletion and range tombstones that shadow a key, for code that reads rows in isolation (a leaf or a list of keys). Shadowed
/// data, like swept data, must not leave the replica. The deletions are cached across the rows of one partition.</summary>
internal sealed class PartitionDeletions(IStorageReader store, PurgeLimit limit)
{
    /// <summary>The most range tombstones of one partition that a sweep handles. The rest wait for the next sweep.</summary>
    public const int RangesMax = 10_000;

    private readonly ArrayBufferWriter<byte> _prefix = new();
    private readonly ArrayBufferWriter<byte> _value = new();

    public PartitionPurge Purge { get; } = new();

    public int PrefixLength => _prefix.WrittenCount;

    /// <summary>The current partition's data key prefix: all bytes before the entry key.</summary>
    public ReadOnlySpan<byte> Prefix => _prefix.WrittenSpan;

    /// <summary>Moves to the key's partition and loads its deletions, unless it is already the current partition.</summary>
    /// <param name="dataKey">The data key of any entry in the partition.</param>
    /// <param name="isFirst">True for the partition's first entry. A header sorts first, so any other kind means no deletions.</param>
    /// <param name="purgeableOnly">True for a sweep: loads only purgeable range tombstones, at most <see cref="RangesMax"/>.</param>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    /// <exception cref="Model.MalformedDataException">A stored entry is malformed.</exception>
    public void MoveTo(ReadOnlySpan<byte> dataKey, bool purgeableOnly, bool isFirst = false)
    {
        if (PrefixLength > 0 && dataKey.StartsWith(Prefix))
        {
            return;
        }

        var prefix = dataKey[..DataKey.PartitionLengthOf(dataKey)];
        Reset();
        _prefix.Write(prefix);
        Purge.Begin(limit);
        if (!isFirst || dataKey[prefix.Length] == (byte)EntryKind.Header)
        {
            Load(purgeableOnly);
        }
    }

    /// <summary>Forgets the current partition, because its deletions may have changed.</summary>
    public void Reset() => _prefix.ResetWrittenCount();

    public byte[] KeyOf(ReadOnlySpan<byte> entryKey) => [.. Prefix, .. entryKey];

    private void Load(bool purgeableOnly)
    {
        _value.ResetWrittenCount();
        if (store.Get(StorageArea.Data, KeyOf(EntryKey.Header), _value, cachedOnly: false) != GetResult.Found)
        {
            return;
        }

        Purge.Header(_value.WrittenSpan);
        if (!Purge.HasRanges)
        {
            return;
        }

        var shown = 0;
        using var cursor = store.Scan(
            StorageArea.Data, KeyOf([(byte)EntryKind.RangeTombstone]), KeyOf([(byte)EntryKind.RangeTombstone + 1]), reverse: false);
        while (cursor.MoveNext() && (!purgeableOnly || shown < RangesMax))
        {
            if (!purgeableOnly || RowPurge.OldestPurgeable(cursor.Value) < limit.Horizon.Milliseconds)
            {
                Purge.Range(cursor.Key[PrefixLength..], cursor.Value);
                shown++;
            }
        }
    }
}
