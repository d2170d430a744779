namespace Coterie.Server.Cql.Tracing;

/// <summary>A rate limiter for trace sampling. It grants evenly spaced samples, however often it is called.</summary>
internal sealed class TraceRate(long ticksPerSecond, int perSecond)
{
    private readonly long _pause = ticksPerSecond / perSecond;
    private long _next = long.MinValue;

    /// <summary>Returns true if a sample is due. Thread-safe.</summary>
    /// <param name="now">The current time, in the ticks of the constructor's <c>ticksPerSecond</c>.</param>
    public bool Take(long now)
    {
        var next = Volatile.Read(ref _next);
        return now >= next && Interlocked.CompareExchange(ref _next, now + _pause, next) == next;
    }
}
