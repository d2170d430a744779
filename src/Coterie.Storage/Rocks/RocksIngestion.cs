using System.Runtime.InteropServices;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>Adds rows to <see cref="StorageArea.Data"/> as whole table files, past the log and the memtable.</summary>
internal sealed unsafe class RocksIngestion(nint db, nint family, nint familyOptions)
{
    public RowFile Create(string path) => new(familyOptions, path);

    /// <summary>Links a finished file into the store, atomically and durably. Returns the error, or null on success.</summary>
    public string? Ingest(string path)
    {
        var (name, options) = (Marshal.StringToCoTaskMemUTF8(path), rocksdb_ingestexternalfileoptions_create());
        rocksdb_ingestexternalfileoptions_set_link_files(options, 1);
        byte* error = null;
        rocksdb_ingest_external_file_cf(db, family, &name, 1, options, &error);
        rocksdb_ingestexternalfileoptions_destroy(options);
        Marshal.FreeCoTaskMem(name);
        return TakeError(error);
    }
}
