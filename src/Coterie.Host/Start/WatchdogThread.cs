using Coterie.Node.Runtime;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>Runs a node's <see cref="Watchdog"/> on a thread of its own, because a deadlock may block the thread pool and its timers.</summary>
internal sealed partial class WatchdogThread : IDisposable
{
    private readonly TaskCompletionSource _stopped = new();

    /// <param name="giveUp">Terminates the process with the given reason. Null in an embedded node, which only logs.</param>
    public WatchdogThread(Watchdog watchdog, TimeSpan interval, Action<string>? giveUp, ILogger log) =>
        new Thread(() => Run(watchdog, interval, giveUp, log)) { IsBackground = true, Name = "watchdog" }.Start();

    public void Dispose() => _stopped.TrySetResult();

    private void Run(Watchdog watchdog, TimeSpan interval, Action<string>? giveUp, ILogger log)
    {
        while (!_stopped.Task.Wait(interval))
        {
            var before = watchdog.Problem;
            watchdog.CheckProgress();
            if (watchdog is { NeedsRestart: true, Problem: { } hopeless })
            {
                giveUp?.Invoke(hopeless);
            }

            if (watchdog.Problem is { } problem && problem != before)
            {
                LogStuck(log, problem);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "The node is stuck: {Problem}")]
    private static partial void LogStuck(ILogger log, string problem);
}
