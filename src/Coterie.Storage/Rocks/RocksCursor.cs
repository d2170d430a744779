using System.Runtime.InteropServices;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

internal enum ScanKind
{
    Usual,

    /// <summary>Disk reads use read-ahead and do not fill the block cache.</summary>
    Once,

    /// <summary>Ends where it would read the disk, skip many removed entries, or merge a long row.</summary>
    CachedOnly,
}

/// <summary>A RocksDB iterator over a snapshot, between two bounds. It keeps the database open until disposed.</summary>
internal sealed unsafe class RocksCursor : IStorageCursor
{
    private const int ReadAheadBytes = 64 * 1024;
    private const int CachedSkipsMax = 1_000;

    private readonly ReaderGate _gate;
    private readonly Func<string, Exception> _failure;
    private readonly bool _reverse;
    private readonly bool _isCachedOnly;
    private readonly nint _options;
    private readonly nint _iterator;

    // A native copy of the bounds, which the iterator reads throughout its life.
    private byte* _bounds;
    private bool _positioned;

    // The current key and value, cached after first use, because each native call is comparatively expensive.
    private byte* _key;
    private byte* _value;
    private int _keyLength;
    private int _valueLength;

    /// <summary>Whether the last move found an entry.</summary>
    private bool _isAtEntry;

    /// <summary>True after a seek: the iterator is already at the entry that the next MoveNext returns.</summary>
    private bool _isAhead;

    /// <summary>Opens the iterator. The caller must have entered the <see cref="ReaderGate"/>; the cursor leaves it when disposed.</summary>
    public RocksCursor(
        ReaderGate gate, Func<string, Exception> failure, nint db, nint family, nint snapshot,
        ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse, ScanKind kind)
    {
        _gate = gate;
        _failure = failure;
        _reverse = reverse;
        _isCachedOnly = kind == ScanKind.CachedOnly;
        _bounds = (byte*)NativeMemory.Alloc((nuint)(lower.Length + upper.Length + 1));
        lower.CopyTo(new Span<byte>(_bounds, lower.Length));
        upper.CopyTo(new Span<byte>(_bounds + lower.Length, upper.Length));
        _options = rocksdb_readoptions_create();
        rocksdb_readoptions_set_snapshot(_options, snapshot);
        rocksdb_readoptions_set_iterate_lower_bound(_options, _bounds, (nuint)lower.Length);
        rocksdb_readoptions_set_iterate_upper_bound(_options, _bounds + lower.Length, (nuint)upper.Length);
        if (kind == ScanKind.CachedOnly)
        {
            rocksdb_readoptions_set_read_tier(_options, BlockCacheTier);
            rocksdb_readoptions_set_max_skippable_internal_keys(_options, CachedSkipsMax);
        }
        else if (kind == ScanKind.Once)
        {
            rocksdb_readoptions_set_fill_cache(_options, 0);

            // Automatic read-ahead sizing would look up every block in the cache a second time.
            rocksdb_readoptions_set_auto_readahead_size(_options, 0);
            rocksdb_readoptions_set_readahead_size(_options, ReadAheadBytes);
        }

        _iterator = rocksdb_create_iterator_cf(db, _options, family);
    }

    // Releases a cursor that was never disposed. Otherwise it would count as an active reader forever, and the store could not close.
    ~RocksCursor() => Release();

    public ReadOnlySpan<byte> Key
    {
        get
        {
            if (_key is null)
            {
                nuint length;
                _key = rocksdb_iter_key(Valid(), &length);
                _keyLength = checked((int)length);
            }

            return new ReadOnlySpan<byte>(_key, _keyLength);
        }
    }

    public ReadOnlySpan<byte> Value
    {
        get
        {
            if (_value is null)
            {
                nuint length;
                _value = rocksdb_iter_value(Valid(), &length);
                _valueLength = checked((int)length);
            }

            return new ReadOnlySpan<byte>(_value, _valueLength);
        }
    }

    public bool NeedsDisk { get; private set; }

    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_bounds is null, this);
        _key = _value = null;
        using var limit = new MergeLimit(_isCachedOnly);
        if (_isAhead)
        {
            _isAhead = false;
        }
        else if (!_positioned)
        {
            _positioned = true;
            First();
        }
        else if (!_isAtEntry)
        {
            return false;
        }
        else if (_reverse)
        {
            rocksdb_iter_prev(_iterator);
        }
        else
        {
            rocksdb_iter_next(_iterator);
        }

        _isAtEntry = rocksdb_iter_valid(_iterator) != 0;
        return _isAtEntry || EndOrError();
    }

    public void SkipTo(ReadOnlySpan<byte> key)
    {
        ObjectDisposedException.ThrowIf(_bounds is null, this);
        _key = _value = null;
        _positioned = _isAhead = true;
        using var limit = new MergeLimit(_isCachedOnly);
        fixed (byte* pointer = key)
        {
            if (_reverse)
            {
                rocksdb_iter_seek_for_prev(_iterator, pointer, (nuint)key.Length);
                if (rocksdb_iter_valid(_iterator) != 0 && Key.SequenceEqual(key))
                {
                    _key = null;
                    rocksdb_iter_prev(_iterator);
                }
            }
            else
            {
                rocksdb_iter_seek(_iterator, pointer, (nuint)key.Length);
            }
        }
    }

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        Release();
    }

    private void First()
    {
        if (_reverse)
        {
            rocksdb_iter_seek_to_last(_iterator);
        }
        else
        {
            rocksdb_iter_seek_to_first(_iterator);
        }
    }

    // An iterator that hit corruption looks exhausted; only its status shows the difference.
    private bool EndOrError()
    {
        byte* error = null;
        rocksdb_iter_get_error(_iterator, &error);
        var text = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(error);
        NeedsDisk = _isCachedOnly && (RocksErrors.IsNotCached(text) || text.StartsWith("Corruption: Merge operator failed"u8));
        var status = TakeError(error);
        return status is null || NeedsDisk ? false : throw _failure(status);
    }

    private nint Valid()
    {
        ObjectDisposedException.ThrowIf(_bounds is null, this);
        return _positioned && rocksdb_iter_valid(_iterator) != 0 ? _iterator : throw new InvalidOperationException("The cursor is not at an entry.");
    }

    private void Release()
    {
        if (_bounds is not null)
        {
            rocksdb_iter_destroy(_iterator);
            rocksdb_readoptions_destroy(_options);
            NativeMemory.Free(_bounds);
            _bounds = _key = _value = null;
            _gate.Leave();
        }
    }

    private readonly struct MergeLimit : IDisposable
    {
        public MergeLimit(bool applies) => RocksMergeOperator.IsLimited = applies;

        public void Dispose() => RocksMergeOperator.IsLimited = false;
    }
}
