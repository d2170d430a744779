using System.Globalization;
using Coterie.Host.Admin.History;
using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Metrics;

/// <summary>One chart with a line per node, ready to draw.</summary>
/// <param name="Top">The maximum of the value axis.</param>
internal sealed record TimeChart(ChartTopic Topic, double Top, IReadOnlyList<TimeLine> Lines)
{
    public const int Width = 900;
    public const int Height = 100;

    /// <summary>The maximum number of legend entries, which is the number of colours.</summary>
    public const int ListedMax = 8;

    /// <summary>The lines listed under the chart. If there are too many, those with the highest peaks are chosen.</summary>
    public IEnumerable<TimeLine> Listed => Lines.OrderByDescending(static line => line.Peak).Take(ListedMax).OrderBy(static line => line.Number);

    /// <summary>The text alternative for screen readers.</summary>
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
            IsSilent = track.IsSilent,
            End = track is { IsSilent: true, Samples: [.., var last] } ? $"M{XOf(last)} 0V{Height}" : null,
        };
    }

    private static string XOf(HistorySample sample) =>
        (Width * (1 - (sample.SecondsAgo / NodeTrack.ReachSeconds))).ToString("0.#", CultureInfo.InvariantCulture);

    /// <summary>Splits a line's points into segments wherever a sample is missing or has no value.</summary>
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

            pieces[^1].Add(string.Create(CultureInfo.InvariantCulture, $"{XOf(sample)} {Height * (1 - (value / top)):0.#}"));
            before = sample.SecondsAgo;
        }

        return pieces;
    }
}

/// <summary>One node's line in a chart. Unknown values are null.</summary>
internal sealed record TimeLine(string Name, int Number, double? Now, double? Peak, double? PeakSecondsAgo)
{
    /// <summary>The SVG path; empty if there are no samples.</summary>
    public required string Path { get; init; }

    /// <summary>The SVG path for isolated samples, which the line cannot show.</summary>
    public required string Dots { get; init; }

    /// <inheritdoc cref="NodeTrack.IsSilent"/>
    public bool IsSilent { get; init; }

    /// <summary>The SVG path of a vertical mark at the last sample of a node that does not answer; null for any other node.</summary>
    public string? End { get; init; }

    /// <summary>CSS classes for colour and dashes. Dashes keep overlapping lines visible and distinguishable without colour.</summary>
    public string Class => $"trend-line {ClusterText.OwnerClass(Number)} dash-{Number % 3}";
}
