using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>
/// Adds index entries to every batch that writes rows, computed from the write alone, without a read. The entry for a row's old value
/// stays, stale, until <see cref="IndexSweep"/> removes it.
/// </summary>
public sealed class IndexWrites(IStorageEngine engine, LiveTables tables) : IBatchFollower
{
    private readonly EntryWriter _entries = new();
    private readonly ConcurrentDictionary<uint, StrongBox<long>> _written = new();
    private volatile EntryWatch? _watch;

    public void Follow(StorageBatch batch)
    {
        if (tables.Indexes.Count == 0 || engine.Format < StorageAreas.IndexesSince)
        {
            return;
        }

        var rows = batch.Count;
        foreach (var item in batch)
        {
            if (item.Area == StorageArea.Data && item.Operation is BatchOperation.Merge or BatchOperation.MergeSettled or BatchOperation.Put
                && tables.IndexesOf(new StorageId(MerkleLeaves.TableOf(item.Key))) is { } indexes)
            {
                _entries.Write(indexes, item.Key, item.Value, EntryWriter.Always, batch);
            }
        }

        if (batch.Count > rows)
        {
            Note(batch, rows);
        }
    }

    /// <summary>Starts recording index entries from the next batch on. To see all earlier writes, the caller must await a write of its own.</summary>
    internal EntryWatch Watch() => _watch = new EntryWatch();

    internal void EndWatch() => _watch = null;

    /// <summary>Returns the number of entries written since the last call, and resets it.</summary>
    internal long TakeWritten(StorageId index) => _written.TryGetValue(index.Value, out var count) ? Interlocked.Exchange(ref count.Value, 0) : 0;

    /// <param name="first">The position of the first index entry among the batch's operations.</param>
    private void Note(StorageBatch batch, int first)
    {
        var watch = _watch;
        foreach (var item in batch)
        {
            if (first-- > 0)
            {
                continue;
            }

            watch?.Add(item.Key);
            Interlocked.Increment(ref _written.GetOrAdd(MerkleLeaves.TableOf(item.Key), static _ => new StrongBox<long>()).Value);
        }
    }
}
