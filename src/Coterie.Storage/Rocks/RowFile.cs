using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>Writes a table file outside the database, from rows in strictly ascending order of their keys.</summary>
internal sealed unsafe class RowFile : IDisposable
{
    private readonly nint _writer;

    // The first error. Nothing is written after it.
    private byte* _error;

    /// <param name="options">The options of the column family that will ingest the file.</param>
    public RowFile(nint options, string path)
    {
        var environment = rocksdb_envoptions_create();
        _writer = rocksdb_sstfilewriter_create(environment, options);
        rocksdb_envoptions_destroy(environment);
        fixed (byte** error = &_error)
        {
            rocksdb_sstfilewriter_open(_writer, path, error);
        }
    }

    /// <param name="merges">Whether the row merges with a stored one. If not, it replaces it.</param>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, bool merges)
    {
        if (_error is not null)
        {
            return;
        }

        byte* error = null;
        fixed (byte* keyBytes = key, rowBytes = row)
        {
            if (merges)
            {
                rocksdb_sstfilewriter_merge(_writer, keyBytes, (nuint)key.Length, rowBytes, (nuint)row.Length, &error);
            }
            else
            {
                rocksdb_sstfilewriter_put(_writer, keyBytes, (nuint)key.Length, rowBytes, (nuint)row.Length, &error);
            }
        }

        _error = error;
    }

    /// <summary>Completes and syncs the file. Returns the first error of any call, or null on success.</summary>
    public string? Finish()
    {
        var error = _error;
        _error = null;
        if (error is null)
        {
            rocksdb_sstfilewriter_finish(_writer, &error);
        }

        return TakeError(error);
    }

    public void Dispose()
    {
        rocksdb_free(_error);
        rocksdb_sstfilewriter_destroy(_writer);
    }
}
