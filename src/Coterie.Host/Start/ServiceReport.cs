namespace Coterie.Host.Start;

/// <summary>Tells systemd when a start is complete, and keeps the line that <c>systemctl status</c> shows up to date.</summary>
/// <remarks>
/// <c>systemctl restart</c> and apt return when the start is complete, and the next machine is then often restarted. So a member's start
/// lasts until it is ready. That wait is bounded, because a member is ready only with a majority, and a whole cluster may be started one
/// machine at a time.
/// </remarks>
/// <param name="notify">Sends a message of sd_notify(3).</param>
internal sealed class ServiceReport(TimeProvider time, Action<string> notify)
{
    public static readonly TimeSpan ReadyWaitMax = TimeSpan.FromSeconds(60);

    private long _firstAnswer;
    private string? _shown;

    /// <summary>Whether all nodes have answered once. The bounded wait for their readiness begins then.</summary>
    public bool HasAnswered { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Whether the start has been reported as complete.</summary>
    public bool HasStarted { get; private set; }

    /// <summary>Reports that a node does not answer at its admin address yet. That may last, while it replays its log.</summary>
    public void Opening(string status) => notify($"{ServiceManager.StillStarting}\n{ServiceManager.StatusField(_shown = status)}");

    /// <summary>Reports the state of nodes that answer.</summary>
    /// <param name="isAwaited">Whether one of them was a member before this start, and is not ready.</param>
    public void Update(string status, bool isAwaited)
    {
        if (!HasAnswered)
        {
            (_firstAnswer, HasAnswered) = (time.GetTimestamp(), true);
        }

        if (!HasStarted && isAwaited && time.GetElapsedTime(_firstAnswer) < ReadyWaitMax)
        {
            Opening(status);
        }
        else if (!HasStarted || status != _shown)
        {
            notify($"{(HasStarted ? "" : "READY=1\n")}{ServiceManager.StatusField(_shown = status)}");
            HasStarted = true;
        }
    }
}
