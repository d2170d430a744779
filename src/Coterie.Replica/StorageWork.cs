using Coterie.Storage;

namespace Coterie.Replica;

/// <summary>Runs a function that may block on the disk on the engine's I/O pool, as a task. For infrequent work.</summary>
internal sealed class StorageWork<T>(Func<T> function) : IStorageWork
{
    private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Schedules the function. Returns null if the pool's queue is full.</summary>
    public static Task<T>? TryRun(IStorageEngine engine, Func<T> function)
    {
        var work = new StorageWork<T>(function);
        return engine.TrySchedule(work) ? work._done.Task : null;
    }

    public void Run()
    {
        try
        {
            _done.SetResult(function());
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool, so pass it to the awaiting caller.
            _done.SetException(exception);
        }
    }
}
