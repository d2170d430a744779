namespace Coterie.Quorum.Staleness;

/// <summary>The results of many simulated write-then-read trials.</summary>
public sealed class WarsResult
{
    private readonly SortedSamples _needed;
    private readonly SortedSamples _read;
    private readonly SortedSamples _write;

    /// <summary>Takes ownership of the arrays.</summary>
    internal WarsResult(double[] needed, double[] read, double[] write)
    {
        _needed = new SortedSamples(needed);
        _read = new SortedSamples(read);
        _write = new SortedSamples(write);
    }

    public int Trials => _needed.Count;

    /// <summary>The probability that a read sees a write acknowledged this long before the read started.</summary>
    public double SeenAfter(double milliseconds) => _needed.ShareUpTo(milliseconds);

    /// <summary>How many milliseconds after the acknowledgement a read sees the write with this probability; 0 if at once.</summary>
    public double SeenWithin(double chance) => Math.Max(0, _needed.At(chance));

    /// <summary>The read latency at this percentile (a fraction), in milliseconds.</summary>
    public double ReadPercentile(double share) => _read.At(share);

    /// <summary>The write latency at this percentile (a fraction), in milliseconds.</summary>
    public double WritePercentile(double share) => _write.At(share);

    /// <summary>The fraction of reads that complete within this time.</summary>
    public double ReadsWithin(double milliseconds) => _read.ShareUpTo(milliseconds);

    /// <summary>The fraction of writes that complete within this time.</summary>
    public double WritesWithin(double milliseconds) => _write.ShareUpTo(milliseconds);
}
