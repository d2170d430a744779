using Coterie.Replica.Tables;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>
/// Builds a secondary index from the rows that existed before it. Concurrent writes add their own entries. An entry built from a row that
/// has just changed is stale: reads filter it out, and it is soon swept.
/// </summary>
internal sealed class IndexBuild(IStorageEngine engine, IStorageWriter writer, int rowsPerStep)
{
    private const int BytesPerStep = 4 * 1024 * 1024;

    /// <summary>Indexes one batch of rows, starting at the given data key.</summary>
    /// <returns>The key to continue from (empty when the build is complete) and the row count; null if the step failed.</returns>
    public async Task<(byte[] Next, int Rows)?> StepAsync(TableIndexes index, byte[] from)
    {
        if (StorageWork<Step>.TryRun(engine, () => Read(index, from)) is not { } reading)
        {
            return null;
        }

        var step = await reading;
        step.Entries.Put(StorageArea.Indexes, IndexRecords.KeyOf(index.Columns[0].Id.Value), step.Next);
        var write = new IndexEntriesWrite { Added = step.Entries };
        return writer.TryEnqueue(write) && await write.Done == WriteResult.Durable ? (step.Next, step.Rows) : null;
    }

    private Step Read(TableIndexes index, byte[] from)
    {
        var found = new EntryWriter();
        var entries = new StorageBatch();
        var rows = 0;
        var bytes = 0;
        using var cursor = engine.Scan(StorageArea.Data, from, MerkleLeaves.EndOfTable(index.Table.StorageId.Value), reverse: false);
        while (cursor.MoveNext())
        {
            if (rows == rowsPerStep || bytes > BytesPerStep)
            {
                return new Step(entries, cursor.Key.ToArray(), rows);
            }

            rows++;
            bytes += cursor.Value.Length;
            found.Write(index, cursor.Key, cursor.Value, EntryWriter.Always, entries);
        }

        return new Step(entries, [], rows);
    }

    private sealed record Step(StorageBatch Entries, byte[] Next, int Rows);
}
