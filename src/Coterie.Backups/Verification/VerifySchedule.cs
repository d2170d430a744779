using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Coterie.Model.Threading;
using Microsoft.Extensions.Logging;

namespace Coterie.Backups.Verification;

/// <summary>
/// Verifies all complete backups once in each <see cref="BackupOptions.VerifyWithin"/>. Every node runs this loop, and the first healthy
/// member does the work. The store records the last pass, so that a restart or another member does not repeat it.
/// </summary>
internal sealed partial class VerifySchedule(BackupContext node) : BackgroundLoop
{
    /// <summary>
    /// How many passes would fit in one period. A pass takes only that fraction, so that an interrupted one can be repeated in time.
    /// </summary>
    private const int PassesInPeriod = 7;

    private const int BytesPerSecondMin = 1024 * 1024;

    private static readonly TimeSpan CheckIntervalMax = TimeSpan.FromMinutes(10);

    private readonly ILogger _logger = node.Logger;

    private TimeSpan PassTime => node.Options.VerifyWithin / PassesInPeriod;

    private bool IsFirst => node.MembersOfAddress.FirstOrDefault(node.Liveness.IsHealthy) == node.Self;

    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(PassTime < CheckIntervalMax ? PassTime : CheckIntervalMax, node.Time, Stopping);
            try
            {
                await CheckAsync(node.CatalogOf(node.Options.To!)).WaitAsync(Stopping);
            }
            catch (Exception exception) when (exception is IOException or BackupException)
            {
                LogFailed("the backups", exception.Message);
            }
        }
    }

    private async Task CheckAsync(BackupCatalog catalog)
    {
        var last = VerifiedPass.Decode(await catalog.Store.ReadAsync(BackupLayout.Verified, Stopping));
        node.Known.Verified(last);

        // Use the absolute difference: a pass dated in the future comes from a wrong clock, and must not stop the schedule.
        var isDue = last is null || (node.Time.GetUtcNow() - last.Began).Duration() >= node.Options.VerifyWithin - PassTime;
        if (isDue && IsFirst && node.Known.Last is not null)
        {
            await catalog.CheckOwnerAsync(node.ClusterId, claims: false, Stopping);
            var pass = await VerifyAllAsync(catalog, last);
            await catalog.Store.WriteAsync(BackupLayout.Verified, pass.Encode(), Stopping);
            node.Known.Verified(pass);
        }
    }

    private async Task<VerifiedPass> VerifyAllAsync(BackupCatalog catalog, VerifiedPass? last)
    {
        var pass = new VerifiedPass(node.Time.GetUtcNow(), last?.Backup, last?.BackupBegan);
        var backups = (await catalog.ListAsync(Stopping)).Where(backup => backup.WasComplete && backup.Cluster == node.ClusterId).ToList();
        var (bytesPerSecond, intact, hasVerified) = (await PaceAsync(catalog, backups), new HashSet<string>(), false);
        foreach (var backup in backups)
        {
            // First read the files slowly and without a pin, which would delay deletions for hours. The VerifyRun below pins the backup,
            // and reads only the files that were not found intact here.
            await ReadSlowlyAsync(catalog, backup, bytesPerSecond, intact);
            if (await catalog.FindAsync(backup.Folder, Stopping) is not { WasComplete: true })
            {
                // It has expired meanwhile.
                continue;
            }

            var run = new VerifyRun(node.Storage, node.Pins, catalog.Store.Address, backup.Name) { Intact = intact };
            await run.RunAsync(catalog, backup, Stopping);
            Stopping.ThrowIfCancellationRequested();
            if (run.Progress.Problems is [var problem, ..])
            {
                LogFailed(backup.Name, problem);
            }
            else if (!hasVerified)
            {
                (pass, hasVerified) = (pass with { Backup = backup.Name, BackupBegan = backup.Began }, true);
                node.Known.Verified(pass);
            }
        }

        return pass;
    }

    /// <summary>Returns the read rate, in bytes per second, at which reading each stored file once takes <see cref="PassTime"/>.</summary>
    private async Task<double> PaceAsync(BackupCatalog catalog, List<BackupManifest> backups)
    {
        var (seen, bytes) = (new HashSet<string>(), 0L);
        foreach (var backup in backups)
        {
            bytes += (await FilesOfAsync(catalog, backup)).Sum(one => seen.Add(one.Part.IdentityOf(one.File)) ? one.File.Length : 0);
        }

        return Math.Max(BytesPerSecondMin, bytes / PassTime.TotalSeconds);
    }

    private async Task ReadSlowlyAsync(BackupCatalog catalog, BackupManifest backup, double bytesPerSecond, HashSet<string> intact)
    {
        foreach (var (part, file) in await FilesOfAsync(catalog, backup))
        {
            if (part.IdentityOf(file) is var identity && !intact.Contains(identity))
            {
                var reading = part.CopyAsync(file, Stream.Null, copied: null, Stopping);
                await Tasks.EndOf(reading);
                intact.UnionWith(reading.IsCompletedSuccessfully ? [identity] : []);
                await Task.Delay(TimeSpan.FromSeconds(file.Length / bytesPerSecond), node.Time, Stopping);
            }
        }
    }

    /// <summary>Lists the files of all of a backup's parts.</summary>
    /// <returns>No files if the backup has no readable part. Its verification then reports that.</returns>
    private async Task<IEnumerable<(BackupPart Part, PartFile File)>> FilesOfAsync(BackupCatalog catalog, BackupManifest backup)
    {
        try
        {
            var parts = await catalog.ReadPartsAsync(backup.Folder, Stopping);
            return parts.SelectMany(static part => part.Description.Files ?? [], static (part, file) => (part, file));
        }
        catch (BackupException)
        {
            return [];
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The scheduled verification of {Backup} failed: {Reason}")]
    private partial void LogFailed(string backup, string reason);
}
