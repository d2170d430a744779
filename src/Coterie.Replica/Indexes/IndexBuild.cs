using Coterie.Replica.Merkle;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>
/// Makes the entries of an index of the rows that were there before it. What is written meanwhile has its entries already: one that is made here of a row that has just changed finds a row that is not wanted, and is
/// soon swept.
/// </summary>
internal sealed class IndexBuild(IStorageEngine engine, IStorageWriter writer)
{
    private const int RowsPerStep = 1_024;
    private const int BytesPerStep = 4 * 1024 * 1024;

    /// <summary>One step, from this key of the table's data on.</summary>
    /// <returns>Where it goes on; empty: it is whole. Null: it could not be done now.</returns>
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
        using var cursor = engine.Scan(StorageArea.Data, from, TreeLeaves.EndOfTable(index.Table.StorageId.Value), reverse: false);
        while (cursor.MoveNext())
        {
            if (rows == RowsPerStep || bytes > BytesPerStep)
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
