using System.Diagnostics;

namespace Coterie.Processes.Fixtures;

/// <summary>Polls for a condition with a timeout, instead of sleeping for a fixed time.</summary>
internal static class Until
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);

    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static Task TrueAsync(string what, Func<bool> condition) => TrueAsync(what, () => Task.FromResult(condition()));

    public static async Task TrueAsync(string what, Func<Task<bool>> condition)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        for (var began = Stopwatch.GetTimestamp(); !await condition(); began = Stopwatch.GetTimestamp())
        {
            if (maxWait.IsCancellationRequested)
            {
                throw new TimeoutException($"Not within {MaxWait.TotalSeconds} s: {what}");
            }

            // A condition that starts a process would otherwise keep a core busy.
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(2 * Stopwatch.GetElapsedTime(began).Ticks, Pause.Ticks, PauseMax.Ticks)));
        }
    }
}
