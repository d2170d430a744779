namespace Coterie.Storage.Writer;

/// <summary>Asks the writer to sync at each interval, for <see cref="SyncMode.Periodic"/>. The writer does nothing if all is synced.</summary>
public sealed class PeriodicSync(StorageWriter writer, TimeSpan interval, TimeProvider time) : BackgroundLoop
{
    protected override async Task RunAsync()
    {
        using var timer = new PeriodicTimer(interval, time);
        while (await timer.WaitForNextTickAsync(Stopping))
        {
            writer.RequestSync();
        }
    }
}
