using System.Buffers;

namespace Coterie.Storage.Memory;

/// <summary>The read path of <see cref="MemoryEngine"/>, with the disk's simulated cache misses and damage.</summary>
/// <param name="snapshot">The version of each area to read, or null for the current state.</param>
internal sealed class MemoryReader(MemoryDisk disk, Action throwIfClosed, MemoryMap?[]? snapshot) : IEngineSnapshot
{
    public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
    {
        throwIfClosed();
        if (cachedOnly && disk.IsCold is { } isCold && isCold())
        {
            return GetResult.NotCached;
        }

        if (disk.IsDamaged is { } isDamaged && isDamaged(area, key.ToArray()))
        {
            throw new StorageCorruptException($"Damaged bytes on the simulated disk, area {area}, key {Convert.ToHexString(key)}.");
        }

        var value = MemoryMap.Find(Map(area), key);
        if (value is null)
        {
            return GetResult.Absent;
        }

        destination.Write(value);
        return GetResult.Found;
    }

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse)
    {
        throwIfClosed();
        var cursor = new MemoryCursor(Map(area), lower, upper, reverse);
        return disk.IsDamaged is null ? cursor : new DamagedCursor(cursor, area, disk);
    }

    public IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        disk.IsCold is { } isCold ? new ColdCursor(Scan(area, lower, upper, reverse), isCold) : Scan(area, lower, upper, reverse);

    // A snapshot only refers to immutable versions of the maps, so there is nothing to release.
    public void Dispose()
    {
    }

    private MemoryMap? Map(StorageArea area) => (snapshot ?? disk.Areas)[(int)area];

    private sealed class ColdCursor(IStorageCursor cursor, Func<bool> isCold) : IStorageCursor
    {
        public ReadOnlySpan<byte> Key => cursor.Key;

        public ReadOnlySpan<byte> Value => cursor.Value;

        public bool NeedsDisk { get; private set; }

        public bool MoveNext() => !(NeedsDisk |= isCold()) && cursor.MoveNext();

        public void SkipTo(ReadOnlySpan<byte> key) => cursor.SkipTo(key);

        public void Dispose() => cursor.Dispose();
    }

    private sealed class DamagedCursor(MemoryCursor cursor, StorageArea area, MemoryDisk disk) : IStorageCursor
    {
        public ReadOnlySpan<byte> Key => cursor.Key;

        public ReadOnlySpan<byte> Value => cursor.Value;

        public bool MoveNext()
        {
            if (!cursor.MoveNext())
            {
                return false;
            }

            if (disk.IsDamaged is { } isDamaged && isDamaged(area, cursor.Key.ToArray()))
            {
                throw new StorageCorruptException(
                    $"Damaged bytes on the simulated disk, area {area}, key {Convert.ToHexString(cursor.Key)}.");
            }

            return true;
        }

        public void SkipTo(ReadOnlySpan<byte> key) => cursor.SkipTo(key);

        public void Dispose() => cursor.Dispose();
    }
}
