using System.Buffers;

namespace Coterie.Storage;

/// <summary>Reads a store: its current state, or an <see cref="IEngineSnapshot"/>. Thread-safe.</summary>
public interface IStorageReader
{
    /// <summary>
    /// Appends the value to <paramref name="destination"/>. With <paramref name="cachedOnly"/>, returns <see cref="GetResult.NotCached"/>
    /// instead of reading the disk.
    /// </summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly);

    /// <summary>Scans a consistent snapshot of <c>lower ≤ key &lt; upper</c> in byte order, or in reverse. Dispose the cursor.</summary>
    IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse);

    /// <summary>
    /// Like <see cref="Scan"/>, but ends early instead of reading the disk or merging a long row.
    /// Check <see cref="IStorageCursor.NeedsDisk"/> at its end.
    /// </summary>
    IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        Scan(area, lower, upper, reverse);
}

/// <summary>A store's state at one moment, in all areas. It keeps overwritten data and the engine alive, so dispose it soon.</summary>
public interface IEngineSnapshot : IStorageReader, IDisposable
{
    /// <inheritdoc cref="IStorageEngine.ScanOnce"/>
    IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        Scan(area, lower, upper, reverse: false);
}
