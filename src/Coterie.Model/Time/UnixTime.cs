namespace Coterie.Model.Time;

/// <summary>Microseconds since the Unix epoch, the unit of write timestamps (CQL's <c>USING TIMESTAMP</c>).</summary>
public static class UnixTime
{
    public static long Microseconds(this TimeProvider time) => Microseconds(time.GetUtcNow());

    public static long Microseconds(this DateTimeOffset moment) => (moment - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}
