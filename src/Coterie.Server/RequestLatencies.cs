using System.Numerics;

namespace Coterie.Server;

/// <summary>
/// A latency histogram for one kind of request, measured from the complete frame to the queued response. It is cumulative since the node
/// started, so readers subtract two samples to get an interval. It uses fixed memory, and one increment and one addition per request.
/// </summary>
/// <remarks>Two buckets per doubling, from 64 µs to about 25 s. This keeps the error under a third and the output short.</remarks>
public sealed class RequestLatencies
{
    private const int FirstOctave = 6;
    private const int Octaves = 19;

    private readonly long[] _counts = new long[(2 * Octaves) + 1];
    private long _ticks;

    /// <summary>The inclusive upper bound of each bucket. Longer requests go into one extra overflow bucket.</summary>
    public static IReadOnlyList<TimeSpan> Bounds { get; } =
        [.. Enumerable.Range(0, 2 * Octaves).Select(static i => TimeSpan.FromMicroseconds((2L + (i & 1)) << (FirstOctave - 1 + (i / 2))))];

    /// <summary>The sum of all recorded latencies.</summary>
    public TimeSpan Total => TimeSpan.FromTicks(Interlocked.Read(ref _ticks));

    /// <summary>The number of requests in each bucket of <see cref="Bounds"/>, followed by the overflow bucket.</summary>
    public IReadOnlyList<long> Counts() => [.. Enumerable.Range(0, _counts.Length).Select(i => Interlocked.Read(ref _counts[i]))];

    internal void Record(TimeSpan elapsed)
    {
        Interlocked.Increment(ref _counts[BucketOf(elapsed)]);
        Interlocked.Add(ref _ticks, elapsed.Ticks);
    }

    internal static int BucketOf(TimeSpan elapsed)
    {
        // Round up, because a bucket includes its upper bound but not its lower bound.
        var before = (ulong)Math.Max(0, ((elapsed.Ticks + TimeSpan.TicksPerMicrosecond - 1) / TimeSpan.TicksPerMicrosecond) - 1);
        var octave = BitOperations.Log2(before | 1);
        if (octave < FirstOctave)
        {
            return 0;
        }

        var half = (int)(before >> (octave - 1)) & 1;
        return Math.Min((2 * (octave - FirstOctave)) + half + 1, 2 * Octaves);
    }
}
