using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Health;

/// <summary>This node's own health: runs its <see cref="Diagnosis"/> with each round of heartbeats, and publishes the result.</summary>
/// <param name="diskDelay">Returns how long the disk currently takes to sync or read.</param>
public sealed partial class NodeHealth(TimeSpan slowAfter, Func<DiskDelay> diskDelay, ILogger logger)
{
    /// <summary>A wall clock that is further off than this is reported. Clocks synchronized by NTP differ by less.</summary>
    private static readonly TimeSpan ClockErrorMax = TimeSpan.FromMilliseconds(500);

    private readonly Diagnosis _diagnosis = new(slowAfter);
    private readonly TrackedLock _lock = new();
    private volatile Sickness _sickness;
    private volatile string? _refusalCause;

    /// <summary>Raised when this node's work should start to go to other nodes.</summary>
    public event Action? BecameUnhealthy;

    public Sickness Sickness => _sickness;

    /// <summary>The sickness for which new client requests are refused, in words; null while they are served.</summary>
    public string? RefusalCause => _refusalCause;

    internal HealthReport Report
    {
        get
        {
            using (_lock.Enter())
            {
                return _diagnosis.Report;
            }
        }
    }

    /// <summary>Runs the diagnosis, publishes its result and logs any change. Calls must not overlap.</summary>
    internal void Update(TimeSpan now, TimeSpan clockError, TimerSample timer, IReadOnlyList<PeerSigns> peers, bool watchesAll)
    {
        var (before, delay) = (_sickness, diskDelay());
        using (_lock.Enter())
        {
            _diagnosis.Update(now, clockError.Duration() > ClockErrorMax, delay, timer, peers, watchesAll);
        }

        var after = _sickness = _diagnosis.Report.Sickness;
        _refusalCause = _diagnosis.RefusesClients ? after.Describe() : null;
        Log(began: after & ~before, ended: before & ~after, clockError, peers.Count);
        if (after.DelaysRequests() && !before.DelaysRequests())
        {
            BecameUnhealthy?.Invoke();
        }
    }

    private void Log(Sickness began, Sickness ended, TimeSpan clockError, int links)
    {
        if (began.HasFlag(Sickness.WrongClock))
        {
            LogWrongClock(Math.Abs(clockError.TotalSeconds), clockError > TimeSpan.Zero ? "ahead of" : "behind");
        }

        if (began.HasFlag(Sickness.SlowDisk))
        {
            LogSlowDisk(_diagnosis.Report.DiskDelay.TotalSeconds);
        }

        if (began.HasFlag(Sickness.BadNetwork))
        {
            LogBadNetwork(_diagnosis.Report.BadLinks, links);
        }

        if (began.HasFlag(Sickness.Starved))
        {
            LogStarved(_diagnosis.Report.TimerDelay.TotalMilliseconds);
        }

        foreach (var cause in (ended & ~Sickness.Starved).Names())
        {
            LogRecovered(cause);
        }

        if (ended.HasFlag(Sickness.Starved))
        {
            LogNoLongerStarved();
        }
    }

    [LoggerMessage(LogLevel.Warning, "This node is sick: wrong clock. It is {Seconds:0.0} s {Where} those of the others: correct it.")]
    private partial void LogWrongClock(double seconds, string where);

    [LoggerMessage(LogLevel.Warning, "This node is sick: slow disk. A sync or a read takes {Seconds:0.0} s or more.")]
    private partial void LogSlowDisk(double seconds);

    [LoggerMessage(
        LogLevel.Warning,
        "This node is sick: bad network. Replies from {Bad} of {Links} peers are late or missing. Check its links.")]
    private partial void LogBadNetwork(int bad, int links);

    [LoggerMessage(
        LogLevel.Warning,
        "This node is sick: too little CPU time. Its timers fire {Milliseconds:0} ms late. Check its CPU limit.")]
    private partial void LogStarved(double milliseconds);

    [LoggerMessage(LogLevel.Information, "This node no longer has a {Cause}.")]
    private partial void LogRecovered(string cause);

    [LoggerMessage(LogLevel.Information, "This node has enough CPU time again.")]
    private partial void LogNoLongerStarved();
}
