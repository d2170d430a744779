using Coterie.Host.Configuration;
using Coterie.Host.ObjectStores;

namespace Coterie.Host.Backups;

/// <summary>Stops an upload before its checkpoint fills the disk, since a checkpoint keeps files that compactions have replaced.</summary>
internal static class CheckpointSpace
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <exception cref="BackupException">The upload was stopped.</exception>
    public static async Task WatchAsync(
        Func<CancellationToken, Task> upload, Func<long> freeBytes, TimeProvider time, CancellationToken cancellationToken)
    {
        // A node whose disk is nearly full already can still be backed up, while its free space does not halve.
        var least = Math.Min(DirectoryStore.FreeBytesMin, freeBytes() / 2);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = upload(stop.Token);
        try
        {
            while (await Task.WhenAny(running, Task.Delay(Interval, time, CancellationToken.None)) != running)
            {
                if (freeBytes() < least)
                {
                    throw new BackupException(
                        $"the upload was stopped, because less than {ByteSize.Describe(least)} of the node's disk are free");
                }
            }

            await running;
        }
        finally
        {
            await stop.CancelAsync();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
