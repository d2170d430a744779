namespace Coterie.Coordinator.Hints;

/// <summary>
/// Paces hint replay: one byte rate for all replicas, and exponential backoff for a replica after a failure. Pure: the caller passes times,
/// measured from any fixed origin.
/// </summary>
internal sealed class ReplayPace(long bytesPerSecond)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    /// <summary>The earliest time at which more hints may be sent to any replica.</summary>
    public TimeSpan NextSendAt { get; private set; }

    /// <summary>Charges bytes that were just sent against the rate limit.</summary>
    public void Spend(long bytes, TimeSpan now) =>
        // Unused capacity does not accumulate, because the limit exists to prevent bursts.
        NextSendAt = (NextSendAt > now ? NextSendAt : now) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);

    /// <summary>The backoff after a failed chunk, given the previous backoff (zero if there was none).</summary>
    public static TimeSpan PauseAfter(TimeSpan before) =>
        before == TimeSpan.Zero ? PauseMin : before * 2 < PauseMax ? before * 2 : PauseMax;
}
