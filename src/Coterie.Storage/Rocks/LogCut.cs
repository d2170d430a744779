using System.Globalization;

namespace Coterie.Storage.Rocks;

/// <summary>Truncates the write-ahead logs at the first unreadable record, if a crash can explain it.</summary>
/// <remarks>
/// If every commit was synced, only the last can be torn, and damage before a later commit is corruption. Otherwise the disk may hold any
/// subset of the unsynced data. RocksDB's point-in-time recovery is then enabled too, for gaps that no single log shows. RocksDB never gets
/// to see a torn record: its reader refuses some, and hangs on others.
/// </remarks>
internal static class LogCut
{
    /// <summary>Truncates the logs, and describes what was unreadable; empty if nothing was. Safe to repeat.</summary>
    /// <param name="mayHaveGaps">Whether the machine went down with unsynced commits.</param>
    /// <exception cref="StorageCorruptException">Synced data is damaged. Nothing was changed.</exception>
    /// <exception cref="IOException">A log could not be truncated.</exception>
    internal static string Apply(string path, bool mayHaveGaps)
    {
        var logs = Directory.GetFiles(path, "*.log").Where(static log => new FileInfo(log).Length > 0).OrderBy(NumberOf)
            .Select(static log => (File: log, Damage: LogDamage.Find(log, hasBatches: true))).ToList();
        var said = "";
        for (var i = 0; i < logs.Count; i++)
        {
            if (logs[i] is not (var log, { } damage))
            {
                continue;
            }

            var later = logs[(i + 1)..];
            var unreadable = string.Create(CultureInfo.InvariantCulture, $"{log} is not readable from byte {damage.Offset}");
            if (mayHaveGaps || (damage.LaterRecords == 0 && later.TrueForAll(static one => one.Damage is { Offset: 0, LaterRecords: 0 })))
            {
                // The later logs go first. Otherwise a crash in between would leave their writes with no visible gap before them.
                later.Reverse();
                later.ForEach(static one => CutBytes.Move(one.File, from: 0));
                CutBytes.Cut(log, damage);
                return $"{said}{unreadable} and is cut off there. "
                    + string.Concat(later.Select(static one => $"{one.File}, which comes after it, is dropped. "));
            }

            // A write that met a full disk leaves a log short. RocksDB knows each earlier log's last batch, and notices if that is missing.
            said += damage is { IsShort: true, LaterRecords: 0 }
                ? $"{unreadable}. "
                : throw new StorageCorruptException(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{log} is damaged at byte {damage.Offset}: intact records follow, so synced data is lost there.")
                    + " The store stays closed.");
        }

        return said;
    }

    private static long NumberOf(string log) =>
        long.TryParse(Path.GetFileNameWithoutExtension(log), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : long.MaxValue;
}
