using System.Diagnostics;

namespace Coterie.Bench;

/// <summary>Waits for conditions that may take minutes, and whose checks cost the nodes CPU time.</summary>
internal static class Polling
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    public static async Task UntilAsync(string what, TimeSpan pause, Func<Task<bool>> condition)
    {
        for (var watch = Stopwatch.StartNew(); !await condition(); await Task.Delay(pause))
        {
            if (watch.Elapsed > MaxWait)
            {
                throw new TimeoutException($"Not within {MaxWait.TotalMinutes} minutes: {what}");
            }
        }
    }
}
