using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>Adds entries to indexes, or removes them. Without any it is done when all that was written before it is visible.</summary>
internal sealed class IndexEntriesWrite : AwaitedWrite
{
    /// <summary>To be put, with their values.</summary>
    public StorageBatch? Added { get; init; }

    /// <summary>To be removed, if the watch has not seen them come back.</summary>
    public IReadOnlyList<byte[]> Stale { get; init; } = [];

    public EntryWatch? Watch { get; init; }

    /// <summary>Of an index that is no more.</summary>
    public uint? Dropped { get; init; }

    public override int Bytes => (Added?.Bytes ?? 0) + Stale.Sum(static entry => entry.Length);

    public override bool MayUseReserve => Dropped is not null;

    public override void AppendTo(StorageBatch batch)
    {
        // What the same batch writes to rows is followed after all of this, and so comes on top.
        foreach (var entry in Stale)
        {
            if (Watch?.MayContain(entry) == false)
            {
                batch.Delete(StorageArea.Indexes, entry);
            }
        }

        if (Added is not null)
        {
            foreach (var item in Added)
            {
                batch.Put(StorageArea.Indexes, item.Key, item.Value);
            }
        }

        if (Dropped is { } index)
        {
            var range = KeyRange.Of(new(index));
            batch.DeleteRange(StorageArea.Indexes, range.Lower, range.Upper);
            batch.Delete(StorageArea.Indexes, IndexRecords.KeyOf(index));
        }
    }
}
