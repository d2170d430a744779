using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Creates a RocksDB checkpoint: a copy of the open database in another directory of the same file system. It hard-links the immutable
/// table files, and copies the small files.
/// </summary>
internal static class RocksCheckpoint
{
    /// <summary>Creates the checkpoint after a flush, so it needs no log. Its files are durable; its directory entry is not.</summary>
    /// <param name="db">The open database.</param>
    /// <param name="directory">Must not exist; its parent must.</param>
    /// <returns>RocksDB's error status; null on success.</returns>
    internal static unsafe string? Make(nint db, string directory)
    {
        byte* error = null;
        var checkpoint = rocksdb_checkpoint_object_create(db, &error);
        if (TakeError(error) is { } refused)
        {
            return refused;
        }

        error = null;
        rocksdb_checkpoint_create(checkpoint, directory, 0, &error);
        rocksdb_checkpoint_object_destroy(checkpoint);
        return TakeError(error);
    }
}
