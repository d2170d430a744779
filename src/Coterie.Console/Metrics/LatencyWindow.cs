using System.Globalization;
using Coterie.Model.Time;

namespace Coterie.WebConsole.Metrics;

/// <summary>The request count and latency quantiles between two scrapes of a histogram.</summary>
/// <param name="Ended">For each bucket's end, the number of requests of the window that took at most that long.</param>
internal readonly record struct LatencyWindow(List<(double End, double Count)> Ended)
{
    /// <summary>The number of requests that completed in the window.</summary>
    public double Count => Ended[^1].Count;

    /// <summary>The median latency in seconds; null if no request completed.</summary>
    public double? P50 => BucketQuantile.Of(Ended, 0.5);

    public double? P99 => BucketQuantile.Of(Ended, 0.99);

    /// <summary>Combines the windows of several nodes, which have the same buckets.</summary>
    public static LatencyWindow Sum(IEnumerable<LatencyWindow> windows) => new(
    [
        .. from bucket in windows.SelectMany(static window => window.Ended)
           group bucket.Count by bucket.End into same
           orderby same.Key
           select (same.Key, same.Sum()),
    ]);

    /// <param name="label">A label that the series must have, in exposition syntax: <c>kind="read"</c>.</param>
    /// <returns>Null if the histogram is missing from either scrape, or was reset between them.</returns>
    public static LatencyWindow? Between(MetricSet? before, MetricSet now, string family, string label)
    {
        if (before is null || Buckets(before, family, label) is not { Count: > 0 } first || Buckets(now, family, label) is not { } last || first.Count != last.Count)
        {
            return null;
        }

        var ended = last.Select((bucket, i) => (bucket.End, Count: bucket.Count - first[i].Count)).ToList();
        return ended.Any(static bucket => bucket.Count < 0) ? null : new LatencyWindow(ended);
    }

    private static List<(double End, double Count)>? Buckets(MetricSet set, string family, string label)
    {
        if (!set.Families.TryGetValue(family, out var found))
        {
            return null;
        }

        var buckets = new List<(double End, double Count)>();
        foreach (var sample in found.Samples)
        {
            if (sample.Name.Length == family.Length + "_bucket".Length && sample.Labels.StartsWith(label, StringComparison.Ordinal) && EndOf(sample.Labels) is { } end)
            {
                buckets.Add((end, sample.Value));
            }
        }

        buckets.Sort(static (a, b) => a.End.CompareTo(b.End));
        return buckets;
    }

    private static double? EndOf(string labels)
    {
        var at = 0;
        while (MetricsParser.TryLabel(labels, ref at, out var name, out var value))
        {
            if (name is "le")
            {
                return value is "+Inf" ? double.PositiveInfinity
                    : double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var end) ? end : null;
            }
        }

        return null;
    }
}
