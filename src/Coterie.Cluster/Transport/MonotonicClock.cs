namespace Coterie.Cluster.Transport;

/// <summary>Converts between time spans and the timestamps of one <see cref="TimeProvider"/>, for deadlines.</summary>
internal sealed class MonotonicClock(TimeProvider time)
{
    private readonly double _unitsPerTick = time.TimestampFrequency / (double)TimeSpan.TicksPerSecond;
    private readonly double _millisecondsPerUnit = 1000.0 / time.TimestampFrequency;
    private readonly long _start = time.GetTimestamp();

    public long Now => time.GetTimestamp();

    public long After(long from, TimeSpan span) => from + (long)(span.Ticks * _unitsPerTick);

    /// <summary>Converts a timestamp to the time carried in frames: milliseconds since this object was created, modulo 2^32.</summary>
    public uint WireTime(long timestamp) => (uint)(long)((timestamp - _start) * _millisecondsPerUnit);

    public TimeSpan Between(long from, long to) => time.GetElapsedTime(from, to);
}
