using System.Globalization;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Removes a torn final write from the manifest, RocksDB's list of the store's files. The write has had no effect yet, but RocksDB would
/// treat it as damage or skip it silently, which <see cref="StoreCheck"/> does not allow. If it was a flush or a compaction that did take
/// effect, RocksDB misses the files that it replaced, and refuses the store.
/// </summary>
internal static class ManifestCut
{
    /// <summary>The manifest that RocksDB creates a store with. It is replaced before the first open completes.</summary>
    private const string First = "MANIFEST-000001";

    /// <summary>Truncates the manifest, and describes what was dropped (empty if nothing). Safe to repeat.</summary>
    /// <exception cref="IOException">The manifest could not be truncated.</exception>
    internal static string Apply(string path)
    {
        var name = NameIn(path);

        // Earlier versions deleted only CURRENT here, which leaves the first manifest without a name.
        var isFirst = name == First || (name.Length == 0 && File.Exists(Path.Combine(path, First)));
        if (isFirst && StoreCheck.Written(path) is null)
        {
            // The crash interrupted the store's creation, so RocksDB would miss its log. Without CURRENT, it creates the store again.
            // It does not create one in a directory that has a log, even an empty one.
            Array.ForEach(Directory.GetFiles(path, "*.log"), DurableFile.Delete);
            DurableFile.Delete(Path.Combine(path, StoreCheck.Current));
            return "";
        }

        var manifest = Path.Combine(path, name);
        if (!File.Exists(manifest) || LogDamage.Find(manifest, hasBatches: false) is not { } damage || !TornRecord.IsTorn(manifest, damage))
        {
            return "";
        }

        CutBytes.Cut(manifest, damage);
        return string.Create(CultureInfo.InvariantCulture, $"{manifest} is not readable from byte {damage.Offset} and is cut off there. ");
    }

    /// <summary>Whether the manifest is intact, or only short. On any other damage, RocksDB's reader may hang.</summary>
    internal static bool IsSound(string path) => Path.Combine(path, NameIn(path)) is var manifest && File.Exists(manifest)
        && LogDamage.Find(manifest, hasBatches: false) is null or { IsShort: true, LaterRecords: 0 };

    /// <returns>The manifest's file name from CURRENT; empty if there is none.</returns>
    private static string NameIn(string path) => Path.Combine(path, StoreCheck.Current) is var current && File.Exists(current) ? File.ReadAllText(current).TrimEnd('\n') : "";
}
