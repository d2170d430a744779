using System.Runtime.InteropServices;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>A RocksDB database opened read-only. Nothing in its directory changes.</summary>
internal sealed unsafe class ReadOnlyDatabase : IDisposable
{
    private readonly nint[] _families;

    private ReadOnlyDatabase(nint handle, nint[] families)
    {
        Handle = handle;
        _families = families;
    }

    public nint Handle { get; }

    /// <summary>The column family handles, in the order of the names passed to Open.</summary>
    public IReadOnlyList<nint> Families => _families;

    /// <param name="settings">Must stay alive as long as the database is open.</param>
    /// <param name="families">The column families to open; the store may have others.</param>
    /// <param name="status">RocksDB's error if the database cannot be opened; otherwise null.</param>
    public static ReadOnlyDatabase? Open(RocksSettings settings, string path, string[] families, out string? status)
    {
        var names = Array.ConvertAll(families, Marshal.StringToCoTaskMemUTF8);
        var handles = new nint[families.Length];
        byte* error = null;
        nint db;
        fixed (nint* name = names, option = settings.Families, handle = handles)
        {
            db = rocksdb_open_for_read_only_column_families(settings.Database, path, families.Length, name, option, handle, 0, &error);
        }

        Array.ForEach(names, Marshal.FreeCoTaskMem);
        status = TakeError(error);
        return status is null ? new ReadOnlyDatabase(db, handles) : null;
    }

    public void Dispose()
    {
        Array.ForEach(_families, rocksdb_column_family_handle_destroy);
        rocksdb_close(Handle);
    }
}
