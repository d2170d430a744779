namespace Coterie.Storage.Rocks;

/// <summary>
/// Checks a closed store's list of files before RocksDB opens it, to find damage that RocksDB would silently skip, and to name the file and
/// offset. Changes nothing. <see cref="LogCut"/> checks the logs.
/// </summary>
internal static class StoreCheck
{
    /// <summary>The file that names the manifest, which lists the store's files.</summary>
    internal const string Current = "CURRENT";

    private const string Manifest = "MANIFEST-";

    /// <summary>Returns true if the directory has a store, false if one may be created.</summary>
    /// <exception cref="StorageCorruptException">The manifest is damaged, or files are missing.</exception>
    internal static bool Exists(string path)
    {
        var current = Path.Combine(path, Current);
        if (!File.Exists(current))
        {
            // RocksDB would create a new, empty store over the files of the old one.
            return Written(path) is { } orphan
                ? throw new StorageCorruptException($"{current} is missing, but there is {orphan}: the store is damaged and stays closed.")
                : false;
        }

        // RocksDB skips an unreadable manifest tail, which would lose column families and the logged writes to them.
        var manifest = ManifestNamedBy(current);
        return LogDamage.Find(manifest, hasBatches: false) is { } damage
            ? throw new StorageCorruptException($"{manifest} is not readable from byte {damage.Offset}. The store stays closed.")
            : true;
    }

    /// <summary>Any table file or non-empty log, as evidence that the store has data; null if there is none.</summary>
    internal static string? Written(string path) => Directory.EnumerateFiles(path, "*.sst")
        .Concat(Directory.EnumerateFiles(path, "*.log").Where(static log => new FileInfo(log).Length > 0))
        .Order(StringComparer.Ordinal)
        .FirstOrDefault();

    private static string ManifestNamedBy(string current)
    {
        var name = File.ReadAllText(current);
        var manifest = Path.Combine(Path.GetDirectoryName(current)!, name.TrimEnd('\n'));
        return name.StartsWith(Manifest, StringComparison.Ordinal) && name.EndsWith('\n') && File.Exists(manifest)
            ? manifest
            : throw new StorageCorruptException($"{current} is damaged: it does not name a manifest that exists.");
    }
}
