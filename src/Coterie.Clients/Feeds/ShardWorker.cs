namespace Coterie.Clients.Feeds;

/// <summary>The task that handles one shard's records, or rebuilds, while the lease lasts; and how far it has come.</summary>
internal sealed class ShardWorker : IDisposable
{
    public ShardWorker(Lease lease, TimeSpan timeLeft, TimeProvider time, Func<ShardWorker, CancellationToken, Task> work)
    {
        (Shard, Handled, Stop) = (lease.Shard, lease.Checkpoint, new CancellationTokenSource(timeLeft, time));
        Task = RunAsync(work);
    }

    public int Shard { get; }

    /// <summary>The number of the last record that was handled.</summary>
    public long Handled { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public CancellationTokenSource Stop { get; }

    /// <summary>Completes with the error that ended the work, or with null if it was stopped.</summary>
    public Task<Exception?> Task { get; }

    public void Dispose() => Stop.Dispose();

    private async Task<Exception?> RunAsync(Func<ShardWorker, CancellationToken, Task> work)
    {
        try
        {
            // The application's code must not run inside the round that renews the leases.
            await System.Threading.Tasks.Task.Yield();
            await work(this, Stop.Token);
            return null;
        }
        catch (Exception e)
        {
            return e is OperationCanceledException && Stop.IsCancellationRequested ? null : e;
        }
    }
}
