namespace Coterie.Model.Time;

/// <summary>Estimates a percentile from a histogram as Prometheus does: values are taken to be spread evenly within a bucket.</summary>
public static class BucketQuantile
{
    /// <param name="buckets">In ascending order, each with the count of all values up to its end. The last end may be infinite.</param>
    /// <param name="part">0.5 for the median.</param>
    /// <returns>Null: there are no values.</returns>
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
