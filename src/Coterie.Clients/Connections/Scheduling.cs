using System.Runtime.CompilerServices;

namespace Coterie.Clients.Connections;

/// <summary>Marks a synchronization context that the client must never leave: the simulator's, or a blocking client's.</summary>
internal interface IExclusiveContext;

/// <summary>
/// Keeps the client off its caller's synchronization context, so that a blocked UI thread cannot stall it. Each entry point awaits
/// <see cref="LeaveContext"/> once, and all other code awaits plainly. ConfigureAwait(false) everywhere would also leave the simulator.
/// </summary>
internal static class Scheduling
{
    /// <summary>Whether a plain await continues on the thread pool or in an exclusive context.</summary>
    public static bool IsOwn => SynchronizationContext.Current is { } context ? context is IExclusiveContext : TaskScheduler.Current == TaskScheduler.Default;

    /// <summary>Continues on the thread pool if the caller has a context or scheduler of its own. Otherwise it continues at once.</summary>
    public static ConfiguredTaskAwaitable LeaveContext() =>
        Task.CompletedTask.ConfigureAwait(IsOwn ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);

    /// <summary>Waits until the task has ended in any way, and does not return to the caller's context.</summary>
    public static ConfiguredTaskAwaitable IgnoreErrors(Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | (IsOwn ? ConfigureAwaitOptions.ContinueOnCapturedContext : ConfigureAwaitOptions.None));
}
