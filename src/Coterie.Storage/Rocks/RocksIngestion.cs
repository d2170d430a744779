using System.Globalization;
using System.Runtime.InteropServices;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>Adds rows to <see cref="StorageArea.Data"/> as whole table files, bypassing the write-ahead log and the memtable.</summary>
/// <remarks>See docs/decisions/0037-moving-rows.md. <see cref="RocksWriter"/> calls it on the commit thread.</remarks>
internal sealed unsafe class RocksIngestion(nint db, nint family, nint familyOptions, RocksOptions store)
{
    /// <summary>The file that is being written, in the store's directory.</summary>
    public const string FileName = "coterie.ingest";

    /// <summary>
    /// The number of files in level 0 from which batches are no longer ingested. A file that overlaps stored rows may go to level 0, and
    /// too many files there would stall writes.
    /// </summary>
    public const int Level0FilesMax = RocksSettings.Level0FilesMax / 4;

    private readonly string _path = Path.Combine(store.Path, FileName);

    /// <summary>The number of batches ingested.</summary>
    public long Files { get; private set; }

    /// <summary>Removes the file of a finished or interrupted ingestion. Returns false if it cannot.</summary>
    public bool TryClear()
    {
        try
        {
            File.Delete(_path);

            // Check that the name is gone. Wine keeps a deleted name while the store has the same file open under another name.
            return !File.Exists(_path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>
    /// Writes the batch's rows to the file, without changing the store. Returns false if the batch must be written the ordinary
    /// way, through the write-ahead log.
    /// </summary>
    public bool TryPrepare(StorageBatch batch)
    {
        // Delete any old file first. It may be a hard link to one of the store's table files, so it must not be overwritten.
        if (batch.Bytes < store.IngestedBytes / 4 * 3 || !IsSortedCopy(batch) || Level0Files() >= Level0FilesMax || !TryClear())
        {
            return false;
        }

        using var file = Create(_path);
        foreach (var item in batch)
        {
            if (item.Area == StorageArea.Data)
            {
                file.Add(item.Key, item.Value, merges: true);
            }
        }

        return file.Finish() is null;
    }

    /// <summary>Ingests the prepared file. Returns false if that fails, as it does if a memtable has rows in its range.</summary>
    public bool TryIngestPrepared()
    {
        var isIngested = Ingest(_path, mayFlush: false) is null;
        Files += isIngested ? 1 : 0;
        TryClear();
        return isIngested;
    }

    public RowFile Create(string path) => new(familyOptions, path);

    /// <summary>Links a finished file into the store, atomically and durably. Returns the error, or null on success.</summary>
    /// <param name="mayFlush">Whether to stop all writes and flush a memtable that has rows in the file's range.</param>
    public string? Ingest(string path, bool mayFlush = true)
    {
        var (name, options) = (Marshal.StringToCoTaskMemUTF8(path), rocksdb_ingestexternalfileoptions_create());
        rocksdb_ingestexternalfileoptions_set_link_files(options, 1);
        rocksdb_ingestexternalfileoptions_set_allow_blocking_flush(options, mayFlush ? (byte)1 : (byte)0);
        byte* error = null;
        rocksdb_ingest_external_file_cf(db, family, &name, 1, options, &error);
        rocksdb_ingestexternalfileoptions_destroy(options);
        Marshal.FreeCoTaskMem(name);
        return TakeError(error);
    }

    /// <summary>
    /// Whether the batch consists of settled rows in key order, and otherwise only of Merkle records and index entries. Those are written
    /// before the rows, and are harmless if a crash then loses the rows.
    /// </summary>
    private static bool IsSortedCopy(StorageBatch batch)
    {
        scoped ReadOnlySpan<byte> last = [];
        foreach (var item in batch)
        {
            if (item.Operation == BatchOperation.MergeSettled && item.Key.SequenceCompareTo(last) > 0)
            {
                last = item.Key;
            }
            else if (item.Area is not (StorageArea.Trees or StorageArea.Indexes))
            {
                return false;
            }
        }

        return !last.IsEmpty;
    }

    private int Level0Files()
    {
        var text = rocksdb_property_value_cf(db, family, "rocksdb.num-files-at-level0");
        var files = int.Parse(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(text), CultureInfo.InvariantCulture);
        rocksdb_free(text);
        return files;
    }
}
