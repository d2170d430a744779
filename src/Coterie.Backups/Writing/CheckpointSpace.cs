using Coterie.Backups.Stores;
using Coterie.Model.Threading;

namespace Coterie.Backups.Writing;

/// <summary>Stops an upload before its checkpoint fills the disk, since a checkpoint keeps files that compactions have replaced.</summary>
internal static class CheckpointSpace
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <exception cref="BackupException">The upload was stopped.</exception>
    public static async Task WatchAsync(
        Func<CancellationToken, Task> upload, Func<long> freeBytes, TimeProvider time, CancellationToken cancellationToken)
    {
        // The upload stops below this much free space. If the disk is nearly full already, the limit is half of its free space, so that the
        // node can still be backed up.
        var least = Math.Min(IBackupDisk.ReserveBytes, freeBytes() / 2);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = upload(stop.Token);
        try
        {
            while (await Task.WhenAny(running, Task.Delay(Interval, time, CancellationToken.None)) != running)
            {
                if (freeBytes() < least)
                {
                    throw new BackupException(
                        $"the upload was stopped, because less than {least >> 20} MiB of the node's disk are free");
                }
            }

            await running;
        }
        finally
        {
            stop.Cancel();
            await Tasks.EndOf(running);
        }
    }
}
