using Coterie.Backups.Context;
using Coterie.Model.Threading;

namespace Coterie.Backups.Runtime;

/// <summary>
/// Checks that the last complete backup still exists, when a report is about to name it. Anyone can delete a backup from its store, and
/// the node would otherwise notice only at its next backup.
/// </summary>
internal sealed class LastBackupCheck(BackupContext node) : IDisposable
{
    /// <summary>The least time between two checks. The console asks for reports every second, and a bucket charges for requests.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>How long reports wait for a check. Later ones get its result, so that a slow store cannot hold them up.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _lock = new();
    private (long Began, Task Checking, Task Waiting)? _last;

    /// <summary>Completes when the result is known, or after a short wait. Never fails.</summary>
    public Task RunAsync()
    {
        using (_lock.Enter())
        {
            var isDue = _last is not { } last || (last.Checking.IsCompleted && node.Time.GetElapsedTime(last.Began) >= Interval);
            if (isDue && node.Known.Last is not null && !_stopping.IsCancellationRequested)
            {
                var stopping = _stopping.Token;
                var checking = Tasks.RunAsync(() => node.Known.CheckLastAsync(node.CatalogOf, stopping));
                _last = (node.Time.GetTimestamp(), checking, WaitAsync(checking));
            }

            return _last?.Waiting ?? Task.CompletedTask;
        }
    }

    public void Dispose()
    {
        _stopping.Cancel();
        using (_lock.Enter())
        {
            _stopping.Dispose();
        }
    }

    // A store that fails tells nothing about the backup, and the schedule reports that failure.
    private async Task WaitAsync(Task checking) => await Tasks.EndOf(checking.WaitAsync(WaitMax, node.Time));
}
