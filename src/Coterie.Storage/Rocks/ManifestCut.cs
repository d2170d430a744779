using System.Globalization;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Removes a torn final record from the manifest, RocksDB's list of the store's files. The record has had no effect yet, but RocksDB would
/// treat it as damage or skip it silently, which <see cref="StoreCheck"/> does not allow.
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
        if (!File.Exists(manifest) || DamageOf(manifest, out var isCut) is not { } offset || !isCut)
        {
            return "";
        }

        DurableFile.Truncate(manifest, offset);
        return string.Create(CultureInfo.InvariantCulture, $"{manifest} is cut off at byte {offset}");
    }

    /// <summary>Whether the manifest is intact except for a torn final record. On any other damage, RocksDB's reader may hang.</summary>
    internal static bool IsSound(string path)
    {
        var manifest = Path.Combine(path, NameIn(path));
        return File.Exists(manifest) && (DamageOf(manifest, out var isCut) is null || isCut);
    }

    /// <returns>The manifest's file name from CURRENT; empty if there is none.</returns>
    private static string NameIn(string path) => Path.Combine(path, StoreCheck.Current) is var current && File.Exists(current) ? File.ReadAllText(current).TrimEnd('\n') : "";

    /// <returns>The first byte that is not part of an intact record; null if there is none.</returns>
    private static long? DamageOf(string manifest, out bool isCut)
    {
        using var stream = new FileStream(manifest, FileMode.Open, FileAccess.Read, FileShare.Read, LogFormat.BlockBytes);
        var damage = LogDamage.Find(stream);
        isCut = damage is { WasSynced: false, Offset: > 0 } tail && TornRecord.IsAtEnd(stream, tail.Offset);
        return damage?.Offset;
    }
}
