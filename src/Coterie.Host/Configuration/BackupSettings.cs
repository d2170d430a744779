using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;

namespace Coterie.Host.Configuration;

/// <summary>Reads the <c>Backup</c> keys.</summary>
internal static class BackupSettings
{
    private const int KeepMax = 10_000;

    public static BackupOptions Read(SettingReader settings)
    {
        var to = settings.Text("Backup:To", "");
        var every = settings.Length("Backup:Every", BackupOptions.Default.Every, TimeSpan.Zero, TimeSpan.FromDays(31));
        var perDay = every == TimeSpan.Zero ? BackupOptions.Default.Keep : (int)Math.Clamp(TimeSpan.FromDays(1) / every, 2, 1_440);
        var keep = settings.Number("Backup:Keep", perDay, 1, KeepMax);
        var daily = settings.Number("Backup:KeepDaily", BackupOptions.Default.KeepDaily, 0, KeepMax);
        if (every > TimeSpan.Zero && every < TimeSpan.FromSeconds(1))
        {
            settings.Report("Backup:Every", "must be at least 1s, or 0s for no schedule");
        }

        if (to.Length > 0 && !ObjectStoreFactory.IsBucket(to) && !Path.IsPathFullyQualified(to))
        {
            settings.Report("Backup:To", "is neither s3://bucket/prefix nor the full path of a directory");
        }

        return new BackupOptions(to.Length > 0 ? Path.TrimEndingDirectorySeparator(to) : null, every, keep, daily);
    }
}
