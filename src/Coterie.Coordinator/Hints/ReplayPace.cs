namespace Coterie.Coordinator.Hints;

/// <summary>
/// Paces hint replay: one byte rate for all replicas. Pure: the caller passes times,
/// measured from any fixed origin.
/// </summary>
internal sealed class ReplayPace(long bytesPerSecond)
{
    /// <summary>The earliest time at which more hints may be sent to any replica.</summary>
    public TimeSpan NextSendAt { get; private set; }

    /// <summary>Charges bytes that were just sent against the rate limit.</summary>
    public void Spend(long bytes, TimeSpan now) =>
        // Unused capacity does not accumulate, because the limit exists to prevent bursts.
        NextSendAt = (NextSendAt > now ? NextSendAt : now) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
}
