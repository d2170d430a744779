using System.Globalization;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Host.Backups;
using Coterie.Model.Threading;
using Microsoft.Extensions.Logging;

namespace Coterie.Backups.Writing;

/// <summary>
/// Starts a backup when one is due. Every node runs this loop, and finds the time of the last backup in the object store.
/// </summary>
/// <remarks>
/// There is no leader. Each node waits a little longer than the healthy members before it, so it starts a backup only if they have
/// not, whatever the reason.
/// </remarks>
internal sealed partial class BackupSchedule(BackupContext node, BackupService service) : BackgroundLoop
{
    private static readonly TimeSpan Stagger = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(5);

    private readonly BackupOptions _options = node.Options;
    private readonly KnownBackups _known = node.Known;
    private readonly ILogger _logger = node.Logger;
    private BackupCatalog? _catalog;

    /// <summary>Returns the time until a node should start a backup. It is not positive if one is due.</summary>
    /// <param name="rank">The number of healthy members that come before the node.</param>
    public static TimeSpan TimeLeft(BackupManifest? last, DateTimeOffset now, TimeSpan every, int rank)
    {
        // A backup from the future was made by a wrong clock, and must not stop the schedule.
        if (last is null || last.Began > now + PauseMax)
        {
            return TimeSpan.Zero;
        }

        return last.Began + (last.Complete ? every : Min(every, RetryMax)) + (rank * Stagger) - now;
    }

    protected override async Task RunAsync()
    {
        var address = _options.To!;
        var isListed = false;
        await Task.Delay(Rank() * Stagger, node.Time, Stopping);
        while (!isListed || _options.IsScheduled)
        {
            try
            {
                if (!isListed || TimeLeft() <= TimeSpan.Zero)
                {
                    await ListAsync(address);
                    isListed = true;
                }

                if (_options.IsScheduled)
                {
                    await (TimeLeft() is { Ticks: > 0 } left ? PauseAsync(left) : BackUpAsync(address));
                }
            }
            catch (Exception exception) when (exception is IOException or BackupException)
            {
                _known.Failed(address, exception.Message);
                LogFailed(exception.Message);
                await PauseAsync(_options.IsScheduled ? _options.Every : PauseMax);
            }
        }
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private TimeSpan TimeLeft() => TimeLeft(_known.LastScheduled, node.Time.GetUtcNow(), _options.Every, Rank());

    /// <summary>Returns the number of healthy members that come before this node. If this node is sick, all of them do.</summary>
    private int Rank() =>
        node.MembersOfAddress.Where(node.Liveness.IsHealthy).TakeWhile(member => member != node.Self).Count();

    private Task PauseAsync(TimeSpan length) => Task.Delay(Min(length, PauseMax) + TimeSpan.FromMilliseconds(1), node.Time, Stopping);

    private async Task ListAsync(string address)
    {
        // Off the caller's thread, because the first use of a bucket loads the SDK.
        _catalog ??= await Tasks.RunAsync(() => Task.FromResult(node.CatalogOf(address)));
        await _catalog.CheckOwnerAsync(node.ClusterId, claims: false, Stopping).WaitAsync(Stopping);
        await _known.ListAsync(_catalog, node.ClusterId, node.Self.ToString(), Stopping).WaitAsync(Stopping);
    }

    private async Task BackUpAsync(string address)
    {
        // The name has a random suffix, because a node that is cut off from the others starts its own backup at the same time.
        var time = node.Time.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        var name = $"{BackupManifest.ScheduledPrefix}{time}-{node.Ids.NextGuid().ToString("N")[..4]}";
        var run = service.NewRun(new BackupRequest(address, name, _options.Keep), BackupKind.Scheduled);
        if (!await run.TryRunAsync(Stopping))
        {
            await PauseAsync((_options.Every / 10) + node.RandomPartOf(Stagger));
            return;
        }

        Stopping.ThrowIfCancellationRequested();
        var problems = string.Join("; ", run.Progress.Nodes.Where(static part => part.Problem is not null)
            .GroupBy(static part => part.Problem, static part => part.Node)
            .Select(static nodes => $"{string.Join(", ", nodes)}: {nodes.Key}"));
        if (run.Manifest is not { Complete: true } manifest)
        {
            throw new BackupException($"{name} is incomplete: {(problems.Length > 0 ? problems : "too many replicas lack data")}");
        }

        LogComplete(name, manifest.Ended - manifest.Began, problems);

        // Even a backup that took longer than the interval leaves a gap, in which a manual one can begin. If this node has no part in
        // the backup, its own directory may not show it, so it waits for the whole interval.
        await Task.Delay(_known.LastScheduled?.Name == name ? Min(_options.Every / 2, Stagger) : _options.Every, node.Time, Stopping);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Backup {Name} is complete after {Elapsed}. {Problems}")]
    private partial void LogComplete(string name, TimeSpan elapsed, string problems);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The scheduled backup failed: {Reason}")]
    private partial void LogFailed(string reason);
}
