using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Coterie.Model.Ids;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>
/// Puts into every batch that writes rows the entries of their indexes, made of what is written alone: nothing is read for them. What the row had before keeps its entry, which finds a row that is not
/// wanted any more, until the <see cref="IndexSweep"/> comes by.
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
                && tables.IndexesOf(new StorageId(TreeLeaves.TableOf(item.Key))) is { } indexes)
            {
                _entries.Write(indexes, item.Key, item.Value, EntryWriter.Always, batch);
            }
        }

        if (batch.Count > rows)
        {
            Note(batch, rows);
        }
    }

    /// <summary>From the next batch on what is written is noted; what was written before is visible when a write that comes after this is done.</summary>
    internal EntryWatch Watch() => _watch = new EntryWatch();

    internal void EndWatch() => _watch = null;

    /// <summary>Entries that were written since they were asked for last.</summary>
    internal long TakeWritten(StorageId index) => _written.TryGetValue(index.Value, out var count) ? Interlocked.Exchange(ref count.Value, 0) : 0;

    /// <param name="first">Of the batch's operations the first that is an entry.</param>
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
            Interlocked.Increment(ref _written.GetOrAdd(TreeLeaves.TableOf(item.Key), static _ => new StrongBox<long>()).Value);
        }
    }
}
