using Coterie.Backups;
using Coterie.Backups.Stores;
using Coterie.Host.ObjectStores;

namespace Coterie.Host.Configuration;

/// <summary>Reads the <c>Backup</c> keys.</summary>
internal static class BackupSettings
{
    private const int KeepMax = 10_000;

    public static BackupOptions Read(SettingReader settings)
    {
        var to = Address(settings);
        var every = settings.Length("Backup:Every", BackupOptions.Default.Every, TimeSpan.Zero, TimeSpan.FromDays(31));
        var perDay = every == TimeSpan.Zero ? BackupOptions.Default.Keep : (int)Math.Clamp(TimeSpan.FromDays(1) / every, 2, 1_440);
        var keep = settings.Number("Backup:Keep", perDay, 1, KeepMax);
        var daily = settings.Number("Backup:KeepDaily", BackupOptions.Default.KeepDaily, 0, KeepMax);
        if (every > TimeSpan.Zero && every < TimeSpan.FromSeconds(1))
        {
            settings.Report("Backup:Every", "must be at least 1s, or 0s for no schedule");
        }

        var within = settings.Length("Backup:VerifyWithin", BackupOptions.Default.VerifyWithin, TimeSpan.Zero, TimeSpan.FromDays(366));
        if (within > TimeSpan.Zero && within < TimeSpan.FromMinutes(1))
        {
            settings.Report("Backup:VerifyWithin", "must be at least 1min, or 0s for never");
        }

        var scope = settings.Choice("Backup:Scope", BackupScope.Cluster);
        return new BackupOptions(to, every, keep, daily) { VerifyWithin = within, Scope = scope };
    }

    /// <summary>An invalid address is not quoted, since it may contain a secret.</summary>
    private static string? Address(SettingReader settings)
    {
        var to = settings.Text("Backup:To", "");
        try
        {
            return to.Length == 0 ? null
                : BucketAddress.IsBucket(to) ? S3Address.Parse(to).ToString()
                : Path.IsPathFullyQualified(to) ? Path.TrimEndingDirectorySeparator(to)
                : throw new IOException("it must be s3://bucket/prefix or the full path of a directory");
        }
        catch (IOException invalid)
        {
            settings.ReportUnquoted("Backup:To", $"is invalid: {invalid.Message}");
            return null;
        }
    }
}
