using System.Runtime.InteropServices;
using static Coterie.Storage.Rocks.RocksNative;
using static Coterie.Storage.Rocks.RocksNativeOptions;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Finds the damaged table file when RocksDB's error does not name one. If a file's properties are damaged,
/// RocksDB reports the manifest instead.
/// </summary>
/// <remarks>
/// It tries to ingest each file into an empty database, which is the C API's only way to open a single table file. That database refuses
/// every file of a store without changing it, and refuses the damaged file with the same error that the store gave.
/// </remarks>
internal static unsafe class TableFileSearch
{
    /// <summary>Returns RocksDB's error, with the damaged table file if the error lacks one and the search finds it.</summary>
    public static string WithFile(string status, string store)
    {
        if (!RocksErrors.IsDamage(status) || status.Contains(".sst", StringComparison.Ordinal))
        {
            return status;
        }

        try
        {
            var scratch = Directory.CreateTempSubdirectory("coterie-search-");
            try
            {
                return Search(status, Directory.GetFiles(store, "*.sst"), scratch.FullName) ?? status;
            }
            finally
            {
                scratch.Delete(recursive: true);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return status;
        }
    }

    private static string? Search(string status, string[] files, string scratch)
    {
        var options = rocksdb_options_create();
        rocksdb_options_set_create_if_missing(options, 1);
        byte* error = null;
        var db = rocksdb_open(options, scratch, &error);
        rocksdb_options_destroy(options);
        if (TakeError(error) is not null)
        {
            return null;
        }

        var found = (
            from file in files
            let refusal = RefusalOf(db, file)
            where refusal is not null && status.StartsWith(refusal, StringComparison.Ordinal)
            select $"{refusal} in {file}").FirstOrDefault();
        rocksdb_close(db);
        return found;
    }

    private static string? RefusalOf(nint db, string file)
    {
        var (name, options) = (Marshal.StringToCoTaskMemUTF8(file), rocksdb_ingestexternalfileoptions_create());
        byte* error = null;
        rocksdb_ingest_external_file(db, &name, 1, options, &error);
        rocksdb_ingestexternalfileoptions_destroy(options);
        Marshal.FreeCoTaskMem(name);
        return TakeError(error);
    }
}
