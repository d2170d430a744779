namespace Coterie.Model.Time;

/// <summary>Estimates a percentile from a histogram as Prometheus does, assuming that values are spread evenly within a bucket.</summary>
public static class BucketQuantile
{
    /// <param name="buckets">The buckets in ascending order, with cumulative counts. The last upper bound may be infinite.</param>
    /// <param name="part">The quantile, such as 0.5 for the median.</param>
    /// <returns>Null if the histogram is empty.</returns>
    public static double? Of(IReadOnlyList<(double End, double Count)> buckets, double part)
    {
        var total = buckets[^1].Count;
        if (total <= 0)
        {
            return null;
        }

        var wanted = total * part;
        double start = 0, below = 0;
        foreach (var (end, count) in buckets)
        {
            if (count >= wanted && count > below)
            {
                return double.IsInfinity(end) ? start : start + ((end - start) * (wanted - below) / (count - below));
            }

            (start, below) = (double.IsInfinity(end) ? start : end, count);
        }

        return start;
    }
}
