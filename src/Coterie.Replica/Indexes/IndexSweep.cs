using System.Buffers.Binary;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;
using Coterie.Replica.Merkle;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Indexes;

/// <summary>
/// Removes entries that stand for what their rows had before. Most indexes have few of them, and they come in crowds, since entries of one value are next to each other: so it looks at some, and at the others where
/// it has found one.
/// </summary>
/// <remarks>
/// An entry may come back between the look at its row and its removal, and without it the row would never be found again. So writes are watched from before the look on, and the writer loop, behind which nobody
/// writes, leaves alone what was written since.
/// </remarks>
internal sealed class IndexSweep(IStorageEngine engine, IStorageWriter writer, IndexWrites writes, TimeProvider time)
{
    private const int EntriesPerStep = 4_096;
    private const int EntriesPerCrowd = 64;

    /// <summary>One of so many is looked at first.</summary>
    private const int Sample = 32;

    /// <summary>What has expired may still be read by one whose clock is behind.</summary>
    private const long SlowClockSeconds = 60;

    /// <summary>One step, from this entry on.</summary>
    /// <returns>Where it goes on; null: at the end, or it could not be done now.</returns>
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
        var look = new Look(engine, index, time.GetUtcNow().ToUnixTimeSeconds() - SlowClockSeconds);
        var stale = new List<byte[]>();
        var crowd = new List<(byte[] Entry, int PlaceLength)>(EntriesPerCrowd);
        var entries = 0;
        using var cursor = engine.Scan(StorageArea.Indexes, from, KeyRange.Of(new StorageId(id)).Upper, reverse: false);
        while (cursor.MoveNext())
        {
            crowd.Add((cursor.Key.ToArray(), BinaryPrimitives.ReadInt32BigEndian(cursor.Value)));
            entries++;
            if (crowd.Count == EntriesPerCrowd)
            {
                look.AddStale(crowd, stale);
                crowd.Clear();
                if (entries >= EntriesPerStep)
                {
                    return new Step(stale, [.. cursor.Key, 0], entries);
                }
            }
        }

        look.AddStale(crowd, stale);
        return new Step(stale, null, entries);
    }

    private sealed record Step(List<byte[]> Stale, byte[]? Next, int Entries);

    private sealed class Look(IStorageEngine engine, TableIndexes index, long nowSeconds)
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

        /// <summary>Whether the row, as it is now, has no such entry.</summary>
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
