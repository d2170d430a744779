namespace Coterie.Server.Cql.Tracing;

/// <summary>Says yes so many times a second at most, with equal pauses: whoever asks often has no more of it.</summary>
internal sealed class TraceRate(long ticksPerSecond, int perSecond)
{
    private readonly long _pause = ticksPerSecond / perSecond;
    private long _next = long.MinValue;

    /// <summary>From any thread.</summary>
    /// <param name="now">In the ticks of which there are so many in a second.</param>
    public bool Take(long now)
    {
        var next = Volatile.Read(ref _next);
        return now >= next && Interlocked.CompareExchange(ref _next, now + _pause, next) == next;
    }
}
