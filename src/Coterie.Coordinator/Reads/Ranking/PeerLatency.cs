namespace Coterie.Coordinator.Reads.Ranking;

/// <summary>
/// One replica's recent latency, as a moving average that decays so that a slow replica is eventually tried again. A race between threads
/// only loses a sample.
/// </summary>
internal sealed class PeerLatency
{
    private const double Weight = 0.2;
    /// <summary>The minimum latency recorded for a failure, so that a quick refusal does not make a replica look fast.</summary>
    private static readonly TimeSpan FailureCost = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan HalfLife = TimeSpan.FromSeconds(2);

    private long _average;
    private long _updated;
    private int _outstanding;

    /// <summary>Where the replica is, cached for each read's ranking; null before the first.</summary>
    public PeerPlace? Place { get; set; }

    public void Asked() => Interlocked.Increment(ref _outstanding);

    public void Answered(TimeSpan after, long timestamp, bool failed)
    {
        var counted = failed && after < FailureCost ? FailureCost : after;
        Interlocked.Decrement(ref _outstanding);
        var old = BitConverter.Int64BitsToDouble(Volatile.Read(ref _average));
        var next = old + (Weight * (counted.TotalMicroseconds - old));
        Volatile.Write(ref _average, BitConverter.DoubleToInt64Bits(next));
        Volatile.Write(ref _updated, timestamp);
    }

    /// <summary>The replica's score; lower is better. Outstanding requests raise it, so a stall shows before any timeout.</summary>
    public double Score(TimeProvider time, long timestamp)
    {
        var age = time.GetElapsedTime(Volatile.Read(ref _updated), timestamp);
        var faded = BitConverter.Int64BitsToDouble(Volatile.Read(ref _average)) * Math.Pow(0.5, age / HalfLife);
        return faded * (1 + Volatile.Read(ref _outstanding));
    }
}

/// <param name="Members">The metadata's members from which this was computed.</param>
internal sealed record PeerPlace(object Members, bool IsInOtherRack);
