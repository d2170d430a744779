using System.Runtime.InteropServices;
using System.Text;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Bindings for the functions of RocksDB's C API (<c>rocksdb/c.h</c>) that the engine calls, in the RocksDB package's library.
/// </summary>
/// <remarks>
/// The package's <c>RocksDbSharp.Native</c> is not used: it builds delegates for all 2,600 functions at startup (180 ms of a node's 5 s),
/// and these bindings need no marshalling. Lengths are <c>nuint</c>, booleans are bytes, and errors are a <c>char*</c> to be freed.
/// </remarks>
internal static unsafe partial class RocksNative
{
    /// <summary>The read tier that uses only memtables and the block cache.</summary>
    internal const int BlockCacheTier = 1;

    private const string Library = RocksLibrary.Name;

    [LibraryImport(Library)]
    internal static partial void rocksdb_free(void* pointer);

    /// <summary>Converts a native error message to a string, and frees it. Null if there is no error.</summary>
    internal static string? TakeError(byte* error)
    {
        if (error is null)
        {
            return null;
        }

        var text = Encoding.UTF8.GetString(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(error));
        rocksdb_free(error);
        return text;
    }

    // The database.
    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint rocksdb_open(nint options, string path, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_ingest_external_file(nint db, nint* files, nuint count, nint options, byte** error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_ingestexternalfileoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_ingestexternalfileoptions_destroy(nint options);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint rocksdb_open_column_families(nint options, string path, int count, nint* names, nint* familyOptions, nint* families, byte** error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint rocksdb_open_for_read_only_column_families(
        nint options, string path, int count, nint* names, nint* familyOptions, nint* families, byte errorIfLogExists, byte** error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint* rocksdb_list_column_families(nint options, string path, nuint* count, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_list_column_families_destroy(nint* names, nuint count);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint rocksdb_create_column_family(nint db, nint options, string name, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_drop_column_family(nint db, nint family, byte** error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_checkpoint_object_create(nint db, byte** error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial void rocksdb_checkpoint_create(nint checkpoint, string path, ulong logBytesUnflushed, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_checkpoint_object_destroy(nint checkpoint);

    [LibraryImport(Library)]
    internal static partial void rocksdb_close(nint db);

    [LibraryImport(Library)]
    internal static partial void rocksdb_column_family_handle_destroy(nint family);

    [LibraryImport(Library)]
    internal static partial void rocksdb_cancel_all_background_work(nint db, byte wait);

    [LibraryImport(Library)]
    private static partial int rocksdb_property_int_cf(nint db, nint family, byte* name, ulong* value);

    internal static long IntProperty(nint db, nint family, ReadOnlySpan<byte> nameWithEnd)
    {
        ulong value = 0;
        fixed (byte* name = nameWithEnd)
        {
            _ = rocksdb_property_int_cf(db, family, name, &value);
        }

        return (long)value;
    }

    [LibraryImport(Library)]
    private static partial void rocksdb_approximate_sizes_cf_with_flags(
        nint db, nint family, int count, byte** lower, nuint* lowerLengths, byte** upper, nuint* upperLengths, byte flags, ulong* sizes, byte** error);

    /// <summary>The approximate size of a key range, in files and memtables.</summary>
    /// <param name="error">RocksDB's error; null on success.</param>
    internal static long ApproximateSize(nint db, nint family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, out string? error)
    {
        const byte MemoryAndFiles = 3;
        ulong size = 0;
        byte* failure = null;
        fixed (byte* from = lower, to = upper)
        {
            var (start, end) = ((nint)from, (nint)to);
            var (startLength, endLength) = ((nuint)lower.Length, (nuint)upper.Length);
            rocksdb_approximate_sizes_cf_with_flags(db, family, 1, (byte**)&start, &startLength, (byte**)&end, &endLength, MemoryAndFiles, &size, &failure);
        }

        error = TakeError(failure);
        return (long)size;
    }

    [LibraryImport(Library)]
    internal static partial void rocksdb_flush_cfs(nint db, nint options, nint* families, int count, byte** error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_flushoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_flushoptions_set_wait(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_flushoptions_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_compact_range_cf(nint db, nint family, byte* start, nuint startLength, byte* end, nuint endLength);

    // Writes.
    [LibraryImport(Library)]
    internal static partial nint rocksdb_writebatch_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_clear(nint batch);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_destroy(nint batch);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_put_cf(nint batch, nint family, byte* key, nuint keyLength, byte* value, nuint valueLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_merge_cf(nint batch, nint family, byte* key, nuint keyLength, byte* value, nuint valueLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_delete_cf(nint batch, nint family, byte* key, nuint keyLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_delete_range_cf(nint batch, nint family, byte* start, nuint startLength, byte* end, nuint endLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_put_log_data(nint batch, byte* data, nuint length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_write(nint db, nint options, nint batch, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_flush_wal(nint db, byte sync, byte** error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_writeoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_writeoptions_set_sync(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writeoptions_set_no_slowdown(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writeoptions_destroy(nint options);

    // Ingestion.
    [LibraryImport(Library)]
    internal static partial nint rocksdb_envoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_envoptions_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_sstfilewriter_create(nint environment, nint options);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial void rocksdb_sstfilewriter_open(nint writer, string path, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_sstfilewriter_put(nint writer, byte* key, nuint keyLength, byte* row, nuint length, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_sstfilewriter_merge(
        nint writer, byte* key, nuint keyLength, byte* row, nuint length, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_sstfilewriter_finish(nint writer, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_sstfilewriter_destroy(nint writer);

    [LibraryImport(Library)]
    internal static partial void rocksdb_ingestexternalfileoptions_set_link_files(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_ingest_external_file_cf(
        nint db, nint family, nint* files, nuint count, nint options, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_ingestexternalfileoptions_set_allow_blocking_flush(nint options, byte value);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial byte* rocksdb_property_value_cf(nint db, nint family, string name);

    // Reads.
    [LibraryImport(Library)]
    internal static partial nint rocksdb_get_pinned_cf(nint db, nint options, nint family, byte* key, nuint keyLength, byte** error);

    [LibraryImport(Library)]
    internal static partial byte* rocksdb_pinnableslice_value(nint slice, nuint* length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_pinnableslice_destroy(nint slice);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_readoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_snapshot(nint options, nint snapshot);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_create_snapshot(nint db);

    [LibraryImport(Library)]
    internal static partial void rocksdb_release_snapshot(nint db, nint snapshot);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_ignore_range_deletions(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_read_tier(nint options, int tier);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_max_skippable_internal_keys(nint options, ulong count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_fill_cache(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_auto_readahead_size(nint options, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_readahead_size(nint options, nuint bytes);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_iterate_lower_bound(nint options, byte* key, nuint length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_iterate_upper_bound(nint options, byte* key, nuint length);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_create_iterator_cf(nint db, nint options, nint family);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_destroy(nint iterator);

    [LibraryImport(Library)]
    [SuppressGCTransition]
    internal static partial byte rocksdb_iter_valid(nint iterator);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_seek_to_first(nint iterator);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_seek_to_last(nint iterator);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_seek(nint iterator, byte* key, nuint length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_seek_for_prev(nint iterator, byte* key, nuint length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_next(nint iterator);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_prev(nint iterator);

    [LibraryImport(Library)]
    [SuppressGCTransition]
    internal static partial byte* rocksdb_iter_key(nint iterator, nuint* length);

    [LibraryImport(Library)]
    [SuppressGCTransition]
    internal static partial byte* rocksdb_iter_value(nint iterator, nuint* length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_get_error(nint iterator, byte** error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_disable_manual_compaction(nint db);
}
