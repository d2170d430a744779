namespace Coterie.Cluster.Clocks;

public static class ConfirmedTime
{
    /// <summary>
    /// Returns the time to use when deciding whether data is old enough to be removed permanently. While no majority confirms this node's
    /// time, it returns the Unix epoch, so that nothing counts as old enough.
    /// </summary>
    public static DateTimeOffset GetConfirmedNow(this TimeProvider time) => time.IsConfirmed() ? time.GetUtcNow() : DateTimeOffset.UnixEpoch;

    /// <inheritdoc cref="ClusterClock.IsConfirmed"/>
    public static bool IsConfirmed(this TimeProvider time) => time is not ClusterClock { IsConfirmed: false };
}
