namespace Coterie.Quorum.Staleness;

/// <summary>Sorted samples that answer percentile and cumulative-distribution queries.</summary>
public sealed class SortedSamples
{
    private readonly double[] _sorted;

    /// <summary>Takes ownership of the array and sorts it in place.</summary>
    public SortedSamples(double[] samples)
    {
        Array.Sort(samples);
        _sorted = samples;
    }

    public int Count => _sorted.Length;

    /// <summary>The fraction of samples at or below the value; 0 if there are none.</summary>
    public double ShareUpTo(double value)
    {
        // Binary search for the first larger sample.
        var (low, high) = (0, _sorted.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _sorted[middle] <= value ? (middle + 1, high) : (low, middle);
        }

        return _sorted.Length == 0 ? 0 : (double)low / _sorted.Length;
    }

    /// <summary>The percentile: the value that this fraction of the samples does not exceed. Requires at least one sample.</summary>
    public double At(double share) => _sorted[Math.Min(_sorted.Length - 1, (int)(share * _sorted.Length))];
}
