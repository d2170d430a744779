using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Storage;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Wraps an engine to fill its I/O pool and to measure scans. Its cursors refuse any use after their end.</summary>
internal sealed class WatchedEngine(IStorageEngine engine) : IStorageEngine
{
    public bool PoolIsFull { get; set; }

    /// <summary>The most entries that one cursor has returned.</summary>
    public int LongestScan { get; private set; }

    public FormatLevel Format => engine.Format;

    public bool TrySchedule(IStorageWork work) => !PoolIsFull && engine.TrySchedule(work);

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        new Cursor(this, engine.Scan(area, lower, upper, reverse));

    public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        engine.Get(area, key, destination, cachedOnly);

    public ValueTask CommitAsync(StorageBatch batch) => engine.CommitAsync(batch);

    public IEngineSnapshot OpenSnapshot() => engine.OpenSnapshot();

    public ValueTask RaiseFormatAsync(FormatLevel level) => engine.RaiseFormatAsync(level);

    public long ApproximateBytes() => engine.ApproximateBytes();

    public ValueTask DisposeAsync() => engine.DisposeAsync();

    private sealed class Cursor(WatchedEngine owner, IStorageCursor cursor) : IStorageCursor
    {
        private int _entries;
        private bool _hasEnded;

        public ReadOnlySpan<byte> Key => Open.Key;

        public ReadOnlySpan<byte> Value => Open.Value;

        private IStorageCursor Open => _hasEnded ? throw new InvalidOperationException("The cursor has ended.") : cursor;

        public bool MoveNext()
        {
            _hasEnded = !Open.MoveNext();
            owner.LongestScan = Math.Max(owner.LongestScan, _hasEnded ? _entries : ++_entries);
            return !_hasEnded;
        }

        public void SkipTo(ReadOnlySpan<byte> key) => Open.SkipTo(key);

        public void Dispose() => cursor.Dispose();
    }
}
