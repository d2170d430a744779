using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Microsoft.Extensions.Logging;

namespace Coterie.Backups.Verification;

/// <summary>
/// Verifies all complete backups once in each <see cref="BackupOptions.VerifyWithin"/>. Every node runs this loop, and the first healthy
/// member does the work. The store records the last pass, so that a restart or another member does not repeat it.
/// </summary>
internal sealed partial class VerifySchedule(BackupContext node) : BackgroundLoop
{
    /// <summary>A pass takes this fraction of the period, so that one that is interrupted can be repeated in time.</summary>
    private const int PassesInPeriod = 7;

    private static readonly TimeSpan CheckIntervalMax = TimeSpan.FromMinutes(10);

    private readonly ILogger _logger = node.Logger;

    private TimeSpan PassTime => node.Options.VerifyWithin / PassesInPeriod;

    private bool IsFirst => node.Metadata.Nodes.Keys.FirstOrDefault(node.Liveness.IsHealthy) == node.Self;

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

        // A pass from the future was made by a wrong clock, and must not stop the schedule.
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
        var backups = (await catalog.ListAsync(Stopping))
            .Where(backup => (backup.Complete || backup.IsUnusable) && backup.Cluster == node.ClusterId).ToList();
        var stored = catalog.Store is ILocalStore
            ? backups.Sum(static backup => backup.Bytes)
            : (await catalog.Store.ListAsync("", Stopping)).Sum(static one => one.Length);
        var (intact, hasVerified) = (new HashSet<string>(StringComparer.Ordinal), false);
        foreach (var backup in backups)
        {
            if (await catalog.FindAsync(backup.Folder, Stopping) is not { Origin: not ManifestOrigin.Unfinished })
            {
                // It has expired meanwhile.
                continue;
            }

            var run = new VerifyRun(node.Storage, node.Pins, catalog.Store.Address, backup.Name)
            {
                Intact = intact,
                PauseAsync = bytes => Task.Delay(PassTime * Math.Min(1, (double)bytes / Math.Max(1, stored)), node.Time, Stopping),
            };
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

    [LoggerMessage(Level = LogLevel.Warning, Message = "The scheduled verification of {Backup} failed: {Reason}")]
    private partial void LogFailed(string backup, string reason);
}
