using Coterie.Model.Deletes;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Storage;

namespace Coterie.Replica.Mutations;

/// <summary>Turns an encoded mutation into operations on the storage engine's keys. A marked one also gets its feed's pending row.</summary>
internal static class MutationBatch
{
    /// <param name="reader">A reader of a validated mutation, positioned before its first entry.</param>
    /// <param name="key">A scratch buffer.</param>
    /// <param name="isRepair">True for a repair, whose rows are older than the mutation and carry their own creation times.</param>
    public static void Add(StorageBatch batch, MutationReader reader, PooledBuffer key, bool isRepair = false)
    {
        batch.NoteCreated(reader.Created.Milliseconds);
        if (reader.Mark is { } mark && AttachedRecords.CountOf(reader) != 0)
        {
            key.Clear();
            PendingRow.WriteKey(reader, mark, key);
            var rowAt = key.Length;
            PendingRow.WriteRow(reader, key);
            batch.MergeDerived(StorageArea.Data, key.Span[..rowAt], key.Span[rowAt..]);
        }

        key.Clear();
        DataKey.WritePartition(reader.Table, reader.Token, reader.PartitionKey, key);
        var prefix = key.Length;
        while (reader.MoveNext())
        {
            key.Truncate(prefix);
            key.Write(reader.EntryKey);
            batch.Merge(StorageArea.Data, key.Span, reader.Row);
            if (isRepair)
            {
                batch.NoteCreated(RowPurge.OldestPurgeable(reader.Row));
            }
        }
    }
}
