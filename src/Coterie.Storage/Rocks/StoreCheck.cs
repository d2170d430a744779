using System.Text;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Checks a closed store before RocksDB opens it, to find damage that RocksDB would silently skip, and to name the file and offset. Changes
/// nothing.
/// </summary>
internal static class StoreCheck
{
    /// <summary>The file that names the manifest, which lists the store's files.</summary>
    internal const string Current = "CURRENT";

    private const string Manifest = "MANIFEST-";

    /// <summary>
    /// Returns true if the directory has a store, false if one may be created. <paramref name="tail"/> describes unreadable log tails, or
    /// is empty. Such a tail is a torn write or a damaged last record; the two are indistinguishable.
    /// </summary>
    /// <exception cref="StorageCorruptException">Synced data is damaged, or files are missing.</exception>
    internal static bool Exists(string path, out string tail)
    {
        tail = "";
        var current = Path.Combine(path, Current);
        if (!File.Exists(current))
        {
            // RocksDB would create a new, empty store over the files of the old one.
            return Written(path) is { } orphan
                ? throw new StorageCorruptException($"{current} is missing, but there is {orphan}: the store is damaged and stays closed.")
                : false;
        }

        var tails = new StringBuilder();
        CheckLog(ManifestNamedBy(current), tails);
        foreach (var log in Directory.GetFiles(path, "*.log").Order(StringComparer.Ordinal))
        {
            CheckLog(log, tails);
        }

        tail = tails.ToString();
        return true;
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

    private static void CheckLog(string file, StringBuilder tails)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, LogFormat.BlockBytes);
        if (LogDamage.Find(stream) is not { } damage)
        {
            return;
        }

        // RocksDB skips an unreadable manifest tail, which would lose column families and the logged writes to them.
        if (Path.GetFileName(file).StartsWith(Manifest, StringComparison.Ordinal))
        {
            throw new StorageCorruptException($"{file} is not readable from byte {damage.Offset}. The store stays closed.");
        }

        if (damage.WasSynced)
        {
            throw new StorageCorruptException(
                $"{file} is damaged at byte {damage.Offset}: intact records follow, so synced data is lost there. The store stays closed.");
        }

        // A torn write lies in the log's last block. If more blocks follow, RocksDB's reader may hang on open.
        if (damage.Offset / LogFormat.BlockBytes < (stream.Length - 1) / LogFormat.BlockBytes)
        {
            throw new StorageCorruptException(
                $"{file} is not readable from byte {damage.Offset} to its end at {stream.Length}, which is more than a write that was cut short leaves. The store stays closed.");
        }

        // RocksDB's reader also cannot get past a recycled-log record in an ordinary log. One flipped bit in a record's type can create such a record.
        if (LogFormat.IsOfRecycledLog(HeaderAt(stream, damage.Offset)))
        {
            throw new StorageCorruptException(
                $"{file} is not readable from byte {damage.Offset}: the record there is marked as part of a recycled log, but this store does not recycle logs. The store stays closed.");
        }

        tails.Append(System.Globalization.CultureInfo.InvariantCulture, $"{file} is not readable from byte {damage.Offset} to its end. ");
    }

    private static ReadOnlySpan<byte> HeaderAt(FileStream log, long offset)
    {
        var header = new byte[LogFormat.HeaderBytes];
        log.Position = offset;
        return header.AsSpan(0, log.ReadAtLeast(header, header.Length, throwOnEndOfStream: false));
    }
}
