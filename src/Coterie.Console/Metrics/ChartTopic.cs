using System.Globalization;
using Coterie.Host.Admin;
using Coterie.Host.Admin.History;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Quorum;

namespace Coterie.WebConsole.Metrics;

/// <summary>The definition of one metrics chart.</summary>
/// <param name="Value">Extracts the value from a sample; null if the sample has none.</param>
/// <param name="Text">Formats a value for display.</param>
/// <param name="Top">Returns a round axis maximum for the highest value.</param>
internal sealed record ChartTopic(string Id, string Title, string Help, Func<HistorySample, double?> Value, Func<double, string> Text, Func<double, double> Top)
{
    public static IReadOnlyList<ChartTopic> All { get; } =
    [
        Rate("requests", "Requests", "Requests from clients, per second", static sample => sample.RequestsPerSecond),
        Rate("errors", "Errors", "Requests that failed, per second", static sample => sample.ErrorsPerSecond),
        Latency("read-p50", "Read latency, p50", "Half of the reads were faster", static sample => sample.Reads?.P50Ms),
        Latency("read-p99", "Read latency, p99", "99 in 100 reads were faster", static sample => sample.Reads?.P99Ms),
        Latency("write-p50", "Write latency, p50", "Half of the writes were faster", static sample => sample.Writes?.P50Ms),
        Latency("write-p99", "Write latency, p99", "99 in 100 writes were faster", static sample => sample.Writes?.P99Ms),
        new("hints", "Pending hints", "Writes kept for nodes that missed them", static sample => sample.HintsWaiting, Whole, static most => 2 * Math.Ceiling(ChartScale.NiceEnd(most) / 2)),
        new("disk", "Disk", "Data that the node stores", static sample => sample.DiskBytes,
            static bytes => ClusterText.Bytes((long)bytes), static most => RoundIn(most, 1 << 10, 1 << 20, 1 << 30, 1L << 40)),
        new("staleness", "Staleness", "The greatest bound that is known", static sample => sample.SecondsStale,
            static seconds => RegionBound.Describe(seconds), static most => RoundIn(Math.Max(most, 10), 1, 60, 3_600, 86_400)),
    ];

    private static ChartTopic Rate(string id, string title, string help, Func<HistorySample, double?> value) =>
        new(id, title, help, value, static rate => $"{Figure(rate)}/s", static most => ChartScale.NiceEnd(Math.Max(most, 1)));

    private static ChartTopic Latency(string id, string title, string help, Func<HistorySample, double?> value) =>
        new(id, title, help, value, static milliseconds => $"{Figure(milliseconds)} ms", ChartScale.NiceEnd);

    private static string Figure(double value) => value.ToString(value < 10 ? "0.##" : value < 100 ? "0.#" : "#,##0", CultureInfo.InvariantCulture);

    private static string Whole(double value) => value.ToString("#,##0", CultureInfo.InvariantCulture);

    /// <summary>Rounds the axis maximum up to a round multiple of the largest unit that fits.</summary>
    private static double RoundIn(double most, params double[] units)
    {
        var unit = units.LastOrDefault(one => one <= most, units[0]);
        return ChartScale.NiceEnd(Math.Max(1, most / unit)) * unit;
    }
}
