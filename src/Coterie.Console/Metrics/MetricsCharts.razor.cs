using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Metrics;

/// <summary>Draws the nodes' metric histories, and refreshes them while the page is open.</summary>
public sealed partial class MetricsCharts
{
    private IReadOnlyList<NodeTrack>? _tracks;
    private IReadOnlyList<TimeChart> _charts = [];

    private protected override void Show(ClusterSnapshot moment)
    {
        // Most polls fetch no histories, and pass on the same list.
        if (!ReferenceEquals(_tracks, moment.Tracks))
        {
            _tracks = moment.Tracks;
            _charts = [.. ChartTopic.All.Select(topic => TimeChart.Of(topic, moment.Tracks))];
        }
    }

    private static IEnumerable<string> Notes(IReadOnlyList<NodeTrack> tracks)
    {
        yield return "Each node takes a sample every 10 seconds while it runs.";
        foreach (var gap in tracks.Select(static track => track.Gap).OfType<string>())
        {
            yield return gap;
        }

        if (tracks.Any(static track => track is { IsSilent: true, Samples.Count: > 0 }))
        {
            yield return "A vertical red line marks the last sample of a node that does not answer.";
        }

        if (tracks.Count > TimeChart.ListedMax)
        {
            yield return $"Each chart lists the {TimeChart.ListedMax} nodes with the highest peaks.";
        }
    }
}
