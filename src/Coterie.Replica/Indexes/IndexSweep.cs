using System.Buffers.Binary;
using Coterie.Cluster.Clocks;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;
using Coterie.Replica.Tables;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>Removes stale index entries, which point to values that their rows do not have any more. Stale entries are usually few and clustered, since the
/// entries of one value are adjacent. So the sweep samples each block of entries, and checks the whole block if a sample is stale.</summary>
/// <remarks>An entry may be written again between the check of its row and its removal, and the row could then never be found. So writes are watched from
/// before the check, and the writer loop, which orders all writes, keeps any entry written since.</remarks>
internal sealed class IndexSweep(IStorageEngine engine, IStorageWriter writer, IndexWrites writes, TimeProvider time, int entriesPerStep)
{
    private const int EntriesPerBlock = 64;

    /// <summary>One in this many entries is sampled.</summary>
    private const int Sample = 32;

    /// <summary>A margin on expiry, since a reader whose clock is behind may still see expired cells.</summary>
    private const long SlowClockSeconds = 60;

    /// <summary>Sweeps one batch of entries, starting at the given one.</summary>
    /// <returns>The entry to continue from (null at the end or on failure), and the number of entries read.</returns>
    public async Task<(byte[]? Next, int Entries)> StepAsync(TableIndexes index, byte[] from)
    {
        var watch = writes.Watch();
        try
        {
            var before = new IndexEntriesWrite();
            if (!writer.TryEnqueue(before) || await before.Done != WriteResult.Durable || StorageWork<Step>.TryRun(engine, () => Read(index, from)) is not { } reading)
            {
                return (null, 0);
            }

            var step = await reading;
            if (step.Stale.Count > 0)
            {
                var removal = new IndexEntriesWrite { Stale = step.Stale, Watch = watch };
                if (!writer.TryEnqueue(removal) || await removal.Done != WriteResult.Durable)
                {
                    return (null, step.Entries);
                }
            }

            return (step.Next, step.Entries);
        }
        finally
        {
            writes.EndWatch();
        }
    }

    private Step Read(TableIndexes index, byte[] from)
    {
        var id = index.Columns[0].Id.Value;
        var look = new StaleEntryFinder(engine, index, Math.Max(0, time.GetConfirmedNow().ToUnixTimeSeconds() - SlowClockSeconds));
        var stale = new List<byte[]>();
        var crowd = new List<(byte[] Entry, int PlaceLength)>(EntriesPerBlock);
        var entries = 0;
        using var cursor = engine.Scan(StorageArea.Indexes, from, KeyRange.Of(new StorageId(id)).Upper, reverse: false);
        while (cursor.MoveNext())
        {
            crowd.Add((cursor.Key.ToArray(), BinaryPrimitives.ReadInt32BigEndian(cursor.Value)));
            entries++;
            if (crowd.Count == EntriesPerBlock || entries == entriesPerStep)
            {
                look.AddStale(crowd, stale);
                crowd.Clear();
                if (entries == entriesPerStep)
                {
                    return new Step(stale, [.. cursor.Key, 0], entries);
                }
            }
        }

        look.AddStale(crowd, stale);
        return new Step(stale, null, entries);
    }

    private sealed record Step(List<byte[]> Stale, byte[]? Next, int Entries);

    private sealed class StaleEntryFinder(IStorageEngine engine, TableIndexes index, long nowSeconds)
    {
        private readonly EntryWriter _writer = new();
        private readonly PooledBuffer _key = new();
        private readonly PooledBuffer _row = new();
        private readonly StorageBatch _now = new();

        public void AddStale(List<(byte[] Entry, int PlaceLength)> crowd, List<byte[]> stale)
        {
            var isSuspect = false;
            for (var i = 0; i < crowd.Count && !isSuspect; i += Sample)
            {
                isSuspect = IsStale(crowd[i].Entry, crowd[i].PlaceLength);
            }

            if (isSuspect)
            {
                stale.AddRange(crowd.Where(one => IsStale(one.Entry, one.PlaceLength)).Select(static one => one.Entry));
            }
        }

        /// <summary>Whether the row's current contents do not produce this entry.</summary>
        private bool IsStale(byte[] entry, int placeLength)
        {
            _key.Truncate(0);
            _key.WriteUInt32(index.Table.StorageId.Value);
            _key.Write(entry.AsSpan(entry.Length - placeLength));
            _row.Truncate(0);
            if (engine.Get(StorageArea.Data, _key.Span, _row, cachedOnly: false) != GetResult.Found)
            {
                return true;
            }

            _now.Clear();
            _writer.Write(index, _key.Span, _row.Span, nowSeconds, _now);
            foreach (var item in _now)
            {
                if (item.Key.SequenceEqual(entry))
                {
                    return false;
                }
            }

            return true;
        }
    }
}
