using Coterie.Model.Formats;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Manages the storage areas that a format level introduced. An older program cannot open a store with an unknown column family, so these
/// families are created when the store reaches their level, and dropped before it is lowered.
/// </summary>
internal sealed class LaterAreas(nint db, nint[] options, nint[] families)
{
    /// <summary>The column family names, indexed by area. RocksDB requires a family named "default"; it holds the rows.</summary>
    private static readonly string[] Names = ["default", "local", "hints", "trees", "raft", "indexes", "agreements"];

    /// <summary>Sorted by format level, which is also the order of the area numbers.</summary>
    private static readonly (StorageArea Area, FormatLevel Since)[] Later = [(StorageArea.Indexes, StorageAreas.IndexesSince), (StorageArea.Agreements, StorageAreas.PaxosSince)];

    /// <summary>The column families that a store of this level has.</summary>
    public static string[] NamesAt(FormatLevel level) => Names[..(Names.Length - Later.Count(later => later.Since > level))];

    /// <summary>Creates the column families of this level, and drops those of higher levels. They must not be in use meanwhile.</summary>
    /// <exception cref="StorageFailedException">The disk failed.</exception>
    public void Follow(FormatLevel level)
    {
        foreach (var (area, since) in Later)
        {
            if (since <= level && families[(int)area] == 0)
            {
                families[(int)area] = Make((int)area);
            }
            else if (since > level && families[(int)area] != 0)
            {
                Drop(families[(int)area]);
                families[(int)area] = 0;
            }
        }
    }

    private unsafe nint Make(int area)
    {
        byte* error = null;
        var family = rocksdb_create_column_family(db, options[area], Names[area], &error);
        return TakeError(error) is { } status ? throw RocksErrors.OfCommit(status) : family;
    }

    private unsafe void Drop(nint family)
    {
        byte* error = null;
        rocksdb_drop_column_family(db, family, &error);
        if (TakeError(error) is { } status)
        {
            throw RocksErrors.OfCommit(status);
        }

        rocksdb_column_family_handle_destroy(family);
    }
}
