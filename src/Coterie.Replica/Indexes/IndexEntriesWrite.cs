using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>Adds or removes index entries. An empty write is a barrier: it completes when all earlier writes are visible.</summary>
internal sealed class IndexEntriesWrite : AwaitedWrite
{
    public StorageBatch? Added { get; init; }

    /// <summary>The entries to remove, unless the watch has seen them written again.</summary>
    public IReadOnlyList<byte[]> Stale { get; init; } = [];

    public EntryWatch? Watch { get; init; }

    /// <summary>The id of a dropped index, all of whose entries are to be removed.</summary>
    public uint? Dropped { get; init; }

    public override int Bytes => (Added?.Bytes ?? 0) + Stale.Sum(static entry => entry.Length);

    public override bool MayUseReserve => Dropped is not null;

    public override void AppendTo(StorageBatch batch)
    {
        // Index entries for rows written in the same batch are added after these deletions, and so are not lost.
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
