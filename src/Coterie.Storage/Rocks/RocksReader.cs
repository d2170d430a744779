using System.Buffers;
using System.Runtime.InteropServices;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>The read path of <see cref="RocksEngine"/>: lookups and scans, of the current state or of a native snapshot.</summary>
internal sealed class RocksReader : IEngineSnapshot
{
    private readonly nint _db;
    private readonly nint[] _families;
    private readonly ReaderGate _gate;
    private readonly Func<string, Exception> _readFailure;
    private readonly nint _snapshot;
    private readonly nint _read = rocksdb_readoptions_create();
    private readonly nint _cachedRead = rocksdb_readoptions_create();
    private bool _isDisposed;

    /// <param name="snapshot">The native snapshot, or 0 for the current state.</param>
    public RocksReader(nint db, nint[] families, ReaderGate gate, Func<string, Exception> readFailure, nint snapshot)
    {
        (_db, _families, _gate, _readFailure, _snapshot) = (db, families, gate, readFailure, snapshot);
        rocksdb_readoptions_set_snapshot(_read, snapshot);
        rocksdb_readoptions_set_snapshot(_cachedRead, snapshot);
        rocksdb_readoptions_set_read_tier(_cachedRead, BlockCacheTier);
    }

    public unsafe GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
    {
        Enter();
        try
        {
            byte* error = null;
            nint slice;
            fixed (byte* keyPointer = key)
            {
                slice = rocksdb_get_pinned_cf(_db, cachedOnly ? _cachedRead : _read, Family(area), keyPointer, (nuint)key.Length, &error);
            }

            if (error is not null)
            {
                return NotCachedOrThrow(error);
            }

            if (slice == 0)
            {
                return GetResult.Absent;
            }

            CopyAndFree(slice, destination);
            return GetResult.Found;
        }
        finally
        {
            _gate.Leave();
        }
    }

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        OpenCursor(area, lower, upper, reverse, ScanKind.Usual);

    public IStorageCursor ScanCached(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        OpenCursor(area, lower, upper, reverse, ScanKind.CachedOnly);

    public IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        OpenCursor(area, lower, upper, reverse: false, ScanKind.Once);

    /// <summary>Returns a reader of the current state, which keeps the database open until it is disposed.</summary>
    public RocksReader OpenSnapshot()
    {
        Enter();
        return new RocksReader(_db, _families, _gate, _readFailure, rocksdb_create_snapshot(_db));
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        rocksdb_readoptions_destroy(_read);
        rocksdb_readoptions_destroy(_cachedRead);
        if (_snapshot != 0)
        {
            rocksdb_release_snapshot(_db, _snapshot);
            _gate.Leave();
        }
    }

    private static unsafe void CopyAndFree(nint slice, IBufferWriter<byte> destination)
    {
        try
        {
            nuint length;
            var value = rocksdb_pinnableslice_value(slice, &length);
            destination.Write(new ReadOnlySpan<byte>(value, checked((int)length)));
        }
        finally
        {
            rocksdb_pinnableslice_destroy(slice);
        }
    }

    private RocksCursor OpenCursor(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse, ScanKind kind)
    {
        Enter();
        return new RocksCursor(_gate, _readFailure, _db, Family(area), _snapshot, lower, upper, reverse, kind);
    }

    private unsafe GetResult NotCachedOrThrow(byte* error)
    {
        if (RocksErrors.IsNotCached(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(error)))
        {
            rocksdb_free(error);
            return GetResult.NotCached;
        }

        throw _readFailure(TakeError(error)!);
    }

    private void Enter() => ObjectDisposedException.ThrowIf(_isDisposed || !_gate.TryEnter(), this);

    private nint Family(StorageArea area) => _families[(int)area];
}
