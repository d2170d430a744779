using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Damage;

/// <summary>
/// The store as Merkle trees, exchanges and sweeps see it: without the rows that cannot be read. A damaged store can then still give its
/// other rows to its peers. Clients never read through this, since they must get an error instead of fewer rows.
/// </summary>
/// <remarks>A read that meets new damage still fails, since it may have returned part of a partition. Its repetition skips that.</remarks>
/// <param name="isDamaged">Whether the store has reported damage. Until then, reads pass through unchanged.</param>
public sealed class ReadableRows(IStorageEngine engine, Func<bool> isDamaged) : IStorageEngine
{
    public UnreadableRanges Unreadable { get; } = new(engine);

    public FormatLevel Format => engine.Format;

    public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        Get(engine, area, key, destination, cachedOnly);

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        Skipping(engine.Scan(area, lower, upper, reverse), area, lower, upper, reverse);

    public IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        Skipping(engine.ScanOnce(area, lower, upper), area, lower, upper, reverse: false);

    public IEngineSnapshot OpenSnapshot() => new Snapshot(this, engine.OpenSnapshot());

    public bool TrySchedule(IStorageWork work) => engine.TrySchedule(work);

    public ValueTask CommitAsync(StorageBatch batch) => engine.CommitAsync(batch);

    public ValueTask RaiseFormatAsync(FormatLevel level) => engine.RaiseFormatAsync(level);

    public long ApproximateBytes() => engine.ApproximateBytes();

    /// <summary>Does nothing, because the engine has another owner.</summary>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private GetResult Get(IStorageReader store, StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
    {
        if (!Skips(area))
        {
            return store.Get(area, key, destination, cachedOnly);
        }

        try
        {
            return Unreadable.Contain(key) ? GetResult.Absent : store.Get(area, key, destination, cachedOnly);
        }
        catch (StorageCorruptException)
        {
            Unreadable.Locate(key.ToArray());
            throw;
        }
    }

    private bool Skips(StorageArea area) => area == StorageArea.Data && isDamaged();

    private IStorageCursor Skipping(IStorageCursor rows, StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse)
    {
        Check.That(!reverse || area != StorageArea.Data, "trees and sweeps read rows only forwards");
        return Skips(area) ? new Cursor(rows, new KeyRange(lower.ToArray(), upper.ToArray()), Unreadable) : rows;
    }

    private sealed class Snapshot(ReadableRows owner, IEngineSnapshot store) : IEngineSnapshot
    {
        public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
            owner.Get(store, area, key, destination, cachedOnly);

        public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
            owner.Skipping(store.Scan(area, lower, upper, reverse), area, lower, upper, reverse);

        public IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
            owner.Skipping(store.ScanOnce(area, lower, upper), area, lower, upper, reverse: false);

        public void Dispose() => store.Dispose();
    }

    private sealed class Cursor(IStorageCursor rows, KeyRange keys, UnreadableRanges unreadable) : IStorageCursor
    {
        private List<KeyRange>? _skipped;

        /// <summary>The least key that the next entry can have.</summary>
        private byte[] _next = keys.Lower;

        public ReadOnlySpan<byte> Key => rows.Key;

        public ReadOnlySpan<byte> Value => rows.Value;

        public bool MoveNext()
        {
            while (keys.Contains(_next))
            {
                if (EndOfSkipped(_next) is { } end)
                {
                    SkipTo(end);
                }
                else if (!TryMove())
                {
                    return false;
                }
                else if (EndOfSkipped(rows.Key) is { } further)
                {
                    SkipTo(further);
                }
                else
                {
                    _next = [.. rows.Key, 0];
                    return true;
                }
            }

            return false;
        }

        public void SkipTo(ReadOnlySpan<byte> key)
        {
            _next = key.ToArray();
            if (keys.Contains(key))
            {
                rows.SkipTo(key);
            }
        }

        public void Dispose() => rows.Dispose();

        private bool TryMove()
        {
            try
            {
                return rows.MoveNext();
            }
            catch (StorageCorruptException)
            {
                unreadable.Locate(_next);
                throw;
            }
        }

        private byte[]? EndOfSkipped(ReadOnlySpan<byte> key)
        {
            foreach (var range in _skipped ??= unreadable.Within(keys))
            {
                if (range.Contains(key))
                {
                    return range.Upper;
                }
            }

            return null;
        }
    }
}
