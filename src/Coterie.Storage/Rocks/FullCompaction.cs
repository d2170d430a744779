using System.Runtime.InteropServices;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>Rewrites every table file of a store whose memtables have just been flushed.</summary>
/// <param name="patience">How long to wait for reads that still use the old data.</param>
internal sealed partial class FullCompaction(nint db, nint[] families, string path, TimeSpan patience, Func<bool> isClosing)
{
    // rocksdb/options.h: BottommostLevelCompaction. By default, files in the last level are left as they are.
    private const byte ForceOptimized = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Blocks until done. Returns why old data may be left; null on success.</summary>
    public string? Run()
    {
        // A compaction keeps every value that an open snapshot can see. The property is 0 if there is none.
        var now = (long)rocksdb_get_latest_sequence_number(db);
        if (!WaitUntil(() => IntProperty(db, families[0], "rocksdb.oldest-snapshot-sequence\0"u8) is var at && (at == 0 || at >= now)))
        {
            return "a read still uses an earlier state of the store";
        }

        var old = Directory.GetFiles(path, "*.sst");
        var options = rocksdb_compactoptions_create();
        rocksdb_compactoptions_set_bottommost_level_compaction(options, ForceOptimized);
        Array.ForEach(families, family => rocksdb_compact_range_cf_opt(db, family, options, 0, 0, 0, 0));
        rocksdb_compactoptions_destroy(options);

        // The C interface does not report a failure, so only the files show it.
        return WaitUntil(() => !old.Any(File.Exists))
            ? null
            : $"{old.Count(File.Exists)} of {old.Length} old files are left: the disk lacks room, or a read still uses them";
    }

    private bool WaitUntil(Func<bool> condition)
    {
        for (var waited = TimeSpan.Zero; !condition(); waited += Pause)
        {
            if (waited >= patience || isClosing())
            {
                return false;
            }

            Thread.Sleep(Pause);
        }

        return true;
    }

    [LibraryImport(RocksLibrary.Name)]
    private static partial ulong rocksdb_get_latest_sequence_number(nint db);

    [LibraryImport(RocksLibrary.Name)]
    private static partial nint rocksdb_compactoptions_create();

    [LibraryImport(RocksLibrary.Name)]
    private static partial void rocksdb_compactoptions_set_bottommost_level_compaction(nint options, byte value);

    [LibraryImport(RocksLibrary.Name)]
    private static partial void rocksdb_compactoptions_destroy(nint options);

    [LibraryImport(RocksLibrary.Name)]
    private static partial void rocksdb_compact_range_cf_opt(
        nint db, nint family, nint options, nint start, nuint startLength, nint end, nuint endLength);
}
