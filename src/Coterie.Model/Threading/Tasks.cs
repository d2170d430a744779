using System.Runtime.CompilerServices;

namespace Coterie.Model.Threading;

/// <summary>Replaces those helpers of .NET that use the thread pool directly, and so would leave a simulation's thread.</summary>
public static class Tasks
{
    /// <summary>Awaits the end of a task, and ignores its failure.</summary>
    public static ConfiguredTaskAwaitable EndOf(Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>
    /// Awaits tasks that run their continuations asynchronously, as those of writes do. For them, <c>Task.WhenAll</c> would use the pool.
    /// </summary>
    public static async Task AllAsync(IReadOnlyList<Task> tasks)
    {
        foreach (var task in tasks)
        {
            await task;
        }
    }

    /// <summary>Runs work asynchronously, without blocking the caller: on the thread pool, or on a simulation's scheduler.</summary>
    public static async Task RunAsync(Func<Task> work)
    {
        await Task.Yield();
        await work();
    }

    /// <inheritdoc cref="RunAsync"/>
    public static async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        await Task.Yield();
        return await work();
    }

    /// <summary>
    /// Processes the items, at most <paramref name="atOnce"/> at a time. After a failure, it starts no more items, cancels the
    /// running ones and waits for them.
    /// </summary>
    public static async Task ForEachAsync<T>(
        IReadOnlyList<T> items, int atOnce, Func<T, CancellationToken, Task> process, CancellationToken cancellationToken)
    {
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(atOnce, items.Count)).Select(_ => RunAsync(WorkAsync)));

        async Task WorkAsync()
        {
            try
            {
                while (Interlocked.Increment(ref next) is var place && place < items.Count)
                {
                    failed.Token.ThrowIfCancellationRequested();
                    await process(items[place], failed.Token);
                }
            }
            catch (Exception)
            {
                failed.Cancel();
                throw;
            }
        }
    }
}
