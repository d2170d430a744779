namespace Coterie.Cluster.Clocks;

public static class ConfirmedTime
{
    /// <summary>
    /// The time by which to judge whether something is old enough to be removed for good. While a majority does not confirm the node's
    /// time, this is the Unix epoch, when nothing was old enough.
    /// </summary>
    public static DateTimeOffset GetConfirmedNow(this TimeProvider time) => time.IsConfirmed() ? time.GetUtcNow() : DateTimeOffset.UnixEpoch;

    /// <inheritdoc cref="ClusterClock.IsConfirmed"/>
    public static bool IsConfirmed(this TimeProvider time) => time is not ClusterClock { IsConfirmed: false };
}
