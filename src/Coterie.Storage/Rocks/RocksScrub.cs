using Coterie.Storage.Files;
using Microsoft.Extensions.Logging;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>Scrubs an open store: slowly reads every block of its table files from disk, to find bit rot before a client does.</summary>
/// <remarks>
/// The block cache would hide bad blocks, so the scrub reads a checkpoint through a second, read-only database. Its hard links keep the
/// files during compactions. RocksDB's own file check cannot be throttled or cancelled, so the scrub iterates over all entries, even
/// range-deleted ones, which verifies each block's checksum. Index and filter blocks are checked only as far as the iteration needs them.
/// </remarks>
internal sealed unsafe class RocksScrub : IDisposable
{
    /// <summary>The number of bytes read between two throttling pauses.</summary>
    private const long StepBytes = 256 * 1024;

    private const long CacheBytes = 1024 * 1024;
    private const int OpenFiles = 64;

    private readonly string _store;
    private readonly string _directory;
    private readonly RocksSettings _settings;

    private RocksScrub(RocksOptions options, RowMergeFunction merge, ILogger logger)
    {
        _store = options.Path;
        _directory = DirectoryOf(options.Path);
        _settings = new RocksSettings(options with { BlockCacheBytes = CacheBytes, OpenFilesMax = OpenFiles }, merge, logger, create: false);
    }

    /// <summary>Removes the checkpoint of a scrub interrupted by a crash, which would pin the space of deleted files.</summary>
    public static void Clear(string store)
    {
        // RocksDB builds a checkpoint under the ".tmp" name, and renames it when it is complete.
        LinkedDirectory.Delete(DirectoryOf(store));
        LinkedDirectory.Delete(DirectoryOf(store) + ".tmp");
    }

    /// <summary>Runs the scrub, and blocks until done. Returns the number of key and value bytes read.</summary>
    /// <exception cref="StorageCorruptException">A block is corrupt; the message names the file.</exception>
    /// <exception cref="StorageFailedException">The scrub could not be run.</exception>
    /// <exception cref="OperationCanceledException">The scrub was cancelled.</exception>
    public static long Run(nint db, RocksOptions options, string[] families, RowMergeFunction merge, ILogger logger, long bytesPerSecond, CancellationToken cancellationToken)
    {
        Clear(options.Path);
        try
        {
            using var scrub = new RocksScrub(options, merge, logger);
            scrub.ThrowIf(RocksCheckpoint.Make(db, scrub._directory));
            return scrub.Read(families, bytesPerSecond, cancellationToken);
        }
        finally
        {
            Clear(options.Path);
        }
    }

    public void Dispose() => _settings.Dispose();

    private static string DirectoryOf(string store) => store + ".scrub";

    private long Read(string[] families, long bytesPerSecond, CancellationToken cancellationToken)
    {
        using var database = ReadOnlyDatabase.Open(_settings, _directory, families, out var status);
        ThrowIf(status);
        var read = 0L;
        var pace = new ScrubPace(bytesPerSecond, cancellationToken);
        foreach (var family in database!.Families)
        {
            read += Read(database.Handle, family, pace);
        }

        return read;
    }

    private long Read(nint db, nint family, ScrubPace pace)
    {
        var options = rocksdb_readoptions_create();
        rocksdb_readoptions_set_ignore_range_deletions(options, 1);
        var iterator = rocksdb_create_iterator_cf(db, options, family);
        try
        {
            var (read, step) = (0L, 0L);
            for (rocksdb_iter_seek_to_first(iterator); rocksdb_iter_valid(iterator) != 0; rocksdb_iter_next(iterator))
            {
                nuint key, value;
                _ = rocksdb_iter_key(iterator, &key);
                _ = rocksdb_iter_value(iterator, &value);
                step += (long)(key + value);
                if (step >= StepBytes)
                {
                    read += step;
                    pace.Take(step);
                    step = 0;
                }
            }

            byte* error = null;
            rocksdb_iter_get_error(iterator, &error);
            ThrowIf(TakeError(error));
            return read + step;
        }
        finally
        {
            rocksdb_iter_destroy(iterator);
            rocksdb_readoptions_destroy(options);
        }
    }

    // Only an error in a table file means that the store is corrupt: the checkpoint's other files are copies.
    private void ThrowIf(string? status)
    {
        if (status is not null)
        {
            // The checkpoint has no files if RocksDB refused it because a compaction had met the damage.
            status = TableFileSearch.WithFile(status, _store);
            throw status.Contains(".sst", StringComparison.Ordinal)
                ? RocksErrors.OfRead(status.Replace(_directory, _store, StringComparison.Ordinal))
                : new StorageFailedException(status);
        }
    }
}

/// <summary>Throttles the scrub to a number of bytes per second by blocking its thread.</summary>
internal sealed class ScrubPace(long bytesPerSecond, CancellationToken cancellationToken)
{
    /// <exception cref="OperationCanceledException">The scrub was cancelled.</exception>
    public void Take(long bytes)
    {
        cancellationToken.WaitHandle.WaitOne(TimeSpan.FromSeconds((double)bytes / bytesPerSecond));
        cancellationToken.ThrowIfCancellationRequested();
    }
}
