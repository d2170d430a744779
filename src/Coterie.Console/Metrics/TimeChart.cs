using System.Globalization;
using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Metrics;

/// <summary>One topic for all nodes, ready to draw. Pure.</summary>
/// <param name="Top">Where the axis ends.</param>
internal sealed record TimeChart(ChartTopic Topic, double Top, IReadOnlyList<TimeLine> Lines)
{
    public const int Width = 900;
    public const int Height = 100;

    /// <summary>As many as there are colours.</summary>
    public const int ListedMax = 8;

    /// <summary>The lines whose figures stand under the chart: of many, those that went highest.</summary>
    public IEnumerable<TimeLine> Listed => Lines.OrderByDescending(static line => line.Peak).Take(ListedMax).OrderBy(static line => line.Number);

    /// <summary>For those who do not see it.</summary>
    public string Description => Lines.MaxBy(static line => line.Peak) is { Peak: { } peak } highest
        ? peak > 0
            ? $"{Topic.Title} in the last 15 minutes. The peak was {Topic.Text(peak)}, on {highest.Name}, {ClusterText.Seconds(highest.PeakSecondsAgo)} ago."
            : $"{Topic.Title} in the last 15 minutes. Every sample is zero."
        : $"{Topic.Title} in the last 15 minutes. There are no samples.";

    public static TimeChart Of(ChartTopic topic, IReadOnlyList<NodeTrack> tracks)
    {
        var top = topic.Top(tracks.SelectMany(static track => track.Samples).Max(topic.Value) ?? 0);
        return new TimeChart(topic, top, [.. tracks.Select(track => LineOf(topic, track, top))]);
    }

    public string Text(double? value) => value is { } known ? Topic.Text(known) : ClusterText.NotKnown;

    private static TimeLine LineOf(ChartTopic topic, NodeTrack track, double top)
    {
        var pieces = PiecesOf(topic, track, top);
        var peak = track.Samples.Reverse().MaxBy(topic.Value);
        return new TimeLine(track.Name, track.Number, track.Current is { } now ? topic.Value(now) : null, peak is null ? null : topic.Value(peak), peak?.SecondsAgo)
        {
            Path = string.Concat(pieces.Select(static points => $"M{string.Join('L', points)}")),
            Dots = string.Concat(pieces.Where(static points => points.Count == 1).Select(static points => $"M{points[0]}h0.1")),
        };
    }

    /// <summary>The points of a line, which breaks where a sample is missing or has no value.</summary>
    private static List<List<string>> PiecesOf(ChartTopic topic, NodeTrack track, double top)
    {
        var pieces = new List<List<string>>();
        double? before = null;
        foreach (var sample in track.Samples)
        {
            if (topic.Value(sample) is not { } value)
            {
                before = null;
                continue;
            }

            if (before is not { } older || !track.AreClose(older, sample.SecondsAgo))
            {
                pieces.Add([]);
            }

            pieces[^1].Add(string.Create(CultureInfo.InvariantCulture, $"{Width * (1 - (sample.SecondsAgo / NodeTrack.ReachSeconds)):0.#} {Height * (1 - (value / top)):0.#}"));
            before = sample.SecondsAgo;
        }

        return pieces;
    }
}

/// <summary>One node in a chart. Null: not known.</summary>
internal sealed record TimeLine(string Name, int Number, double? Now, double? Peak, double? PeakSecondsAgo)
{
    /// <summary>For SVG; empty: it has no samples.</summary>
    public required string Path { get; init; }

    /// <summary>For SVG: samples without a neighbour, which no line shows.</summary>
    public required string Dots { get; init; }

    /// <summary>A colour and a dash pattern: lines that lie on each other both show, and colour is not all that tells them apart.</summary>
    public string Class => $"trend-line {ClusterText.OwnerClass(Number)} dash-{Number % 3}";
}
