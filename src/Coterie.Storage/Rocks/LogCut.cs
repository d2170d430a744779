using System.Globalization;
using System.Text;
using Coterie.Storage.Files;

namespace Coterie.Storage.Rocks;

/// <summary>Truncates the write-ahead logs at the first unreadable byte, after a power loss with unsynced commits. The disk may hold any subset of the unsynced
/// data, so everything after the first gap is dropped, leaving a prefix of the writes.</summary>
/// <remarks>RocksDB's point-in-time recovery also stops at the first gap, and is enabled for gaps that no single log shows. But that recovery hangs if a torn
/// record continues in the next block with invalid data (<see cref="StoreCheck"/>), so this class removes such data first. Synced data lies before the first
/// gap, unless it was corrupted later, which cannot be detected here.</remarks>
internal static class LogCut
{
    /// <summary>Truncates the logs, and describes what was dropped; empty if nothing was. Safe to repeat after an interruption.</summary>
    /// <exception cref="IOException">A log could not be truncated.</exception>
    internal static string Apply(string path)
    {
        var logs = Directory.GetFiles(path, "*.log").OrderBy(NumberOf).ToList();
        for (var i = 0; i < logs.Count; i++)
        {
            if (DamageOf(logs[i]) is not { } damage)
            {
                continue;
            }

            // Empties the later logs before truncating this one. Otherwise a crash in between would leave the later writes with no visible gap before them.
            var said = new StringBuilder();
            foreach (var later in logs.Skip(i + 1).Where(static log => new FileInfo(log).Length > 0).Reverse())
            {
                said.Append(CultureInfo.InvariantCulture, $"{later}, which comes after it, is dropped. ");
                DurableFile.Truncate(later, 0);
            }

            said.Insert(0, string.Create(CultureInfo.InvariantCulture, $"{logs[i]} is not readable from byte {damage.Offset} and is cut off there. "));
            DurableFile.Truncate(logs[i], damage.Offset);
            return said.ToString();
        }

        return "";
    }

    private static LogDamage? DamageOf(string log)
    {
        using var stream = new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, LogFormat.BlockBytes);
        return LogDamage.Find(stream);
    }

    private static long NumberOf(string log) =>
        long.TryParse(Path.GetFileNameWithoutExtension(log), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : long.MaxValue;
}
