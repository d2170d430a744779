using System.Runtime.InteropServices;
using Coterie.Model.Formats;
using Microsoft.Extensions.Logging;

namespace Coterie.Storage.Rocks;

/// <summary>Lists the table files that hold a closed store's rows.</summary>
public static unsafe partial class RowFiles
{
    private const long CacheBytes = 1024 * 1024;
    private const int OpenFiles = 32;

    /// <summary>
    /// Opens the store read-only, and returns the table files with its rows and their key ranges. Blocks the calling thread.
    /// </summary>
    /// <exception cref="StorageCorruptException">The store is damaged.</exception>
    /// <exception cref="StorageFailedException">The store cannot be read.</exception>
    public static IReadOnlyList<RowFileBounds> Of(string path, RowMergeFunction merge, ILogger logger)
    {
        RocksLibrary.EnsureLoaded();
        var options = new RocksOptions { Path = path, BlockCacheBytes = CacheBytes, OpenFilesMax = OpenFiles };
        using var settings = new RocksSettings(options, merge, logger, create: false);
        using var database = ReadOnlyDatabase.Open(settings, path, LaterAreas.NamesAt(FormatLevel.Zero)[..1], out var status)
            ?? throw RocksErrors.OfOpen(status!, path, "");
        var files = rocksdb_livefiles(database.Handle);
        var bounds = new RowFileBounds[rocksdb_livefiles_count(files)];
        for (var i = 0; i < bounds.Length; i++)
        {
            var first = rocksdb_livefiles_smallestkey(files, i, out var firstLength);
            var last = rocksdb_livefiles_largestkey(files, i, out var lastLength);
            bounds[i] = new RowFileBounds(
                Path.GetFileName(Marshal.PtrToStringUTF8(rocksdb_livefiles_name(files, i))!),
                rocksdb_livefiles_level(files, i),
                new ReadOnlySpan<byte>(first, (int)firstLength).ToArray(),
                new ReadOnlySpan<byte>(last, (int)lastLength).ToArray());
        }

        rocksdb_livefiles_destroy(files);
        return bounds;
    }

    [LibraryImport(RocksLibrary.Name)]
    private static partial nint rocksdb_livefiles(nint db);

    [LibraryImport(RocksLibrary.Name)]
    private static partial int rocksdb_livefiles_count(nint files);

    [LibraryImport(RocksLibrary.Name)]
    private static partial nint rocksdb_livefiles_name(nint files, int index);

    [LibraryImport(RocksLibrary.Name)]
    private static partial int rocksdb_livefiles_level(nint files, int index);

    [LibraryImport(RocksLibrary.Name)]
    private static partial byte* rocksdb_livefiles_smallestkey(nint files, int index, out nuint length);

    [LibraryImport(RocksLibrary.Name)]
    private static partial byte* rocksdb_livefiles_largestkey(nint files, int index, out nuint length);

    [LibraryImport(RocksLibrary.Name)]
    private static partial void rocksdb_livefiles_destroy(nint files);
}

/// <summary>A table file with its lowest and highest key. They include the bounds of its range deletions.</summary>
public sealed record RowFileBounds(string Name, int Level, ReadOnlyMemory<byte> First, ReadOnlyMemory<byte> Last);
