using System.Globalization;

namespace Coterie.Tools.Lab;

/// <summary>The state of a run of <see cref="RegionExperiment"/>.</summary>
/// <param name="Lines">The figures of the phases that have ended.</param>
/// <param name="Bounds">The bounds on staleness that have been read so far.</param>
/// <param name="Result">Null until the run has ended.</param>
public sealed record RegionReport(
    double RoundTripMilliseconds, IReadOnlyList<RegionLine> Lines, IReadOnlyList<RegionBounds> Bounds, RegionResult? Result);

/// <summary>The regions' bounds on staleness at one moment of the run.</summary>
public sealed record RegionBounds(string When, IReadOnlyList<RegionAge> Regions)
{
    public const string AfterCut = "after the cut";

    public const string Explanation = "Each region has every write that is older than its bound. Only a comparison of the replicas "
        + "lowers it. The lab asks for one before the cut and after it; otherwise nodes compare once a minute.";

    public string[] Headings() => ["when", .. Regions.Select(static one => $"bound of {one.Region}")];

    /// <summary>The bounds as text, by <see cref="Headings"/>.</summary>
    public string[] Cells() => [When, .. Regions.Select(static one => one.Describe())];
}

/// <param name="Seconds">The region has every write that was acknowledged longer ago than this. Null if that is unknown.</param>
public sealed record RegionAge(string Region, double? Seconds)
{
    /// <summary>The bound is rounded up, so that it stays true.</summary>
    public string Describe() => Seconds is { } known ? string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(known)} s") : "unknown";
}

/// <summary>The writes of one region at one level, while the link was up or cut.</summary>
/// <param name="MedianMilliseconds">
/// The median latency of the writes that succeeded. Like the 99th percentile, it is null if none did.
/// </param>
public sealed record RegionLine(
    bool IsCut, string Region, string Level, int Writes, int Failed, double? MedianMilliseconds, double? P99Milliseconds)
{
    public static IReadOnlyList<string> Headings { get; } = ["link", "region", "level", "writes", "failed", "median", "99 %"];

    /// <summary>The line as text, by <see cref="Headings"/>.</summary>
    public string[] Cells() =>
    [
        IsCut ? "cut" : "up",
        Region,
        Level,
        Writes.ToString(CultureInfo.InvariantCulture),
        Failed.ToString(CultureInfo.InvariantCulture),
        Time(MedianMilliseconds),
        Time(P99Milliseconds),
    ];

    private static string Time(double? milliseconds) =>
        milliseconds is { } known ? string.Create(CultureInfo.InvariantCulture, $"{known:0.0} ms") : "";
}

/// <summary>The final result of a run of <see cref="RegionExperiment"/>.</summary>
/// <param name="ConvergedSeconds">
/// The time from the end of the cut until every node had every acknowledged write, or until the wait was given up.
/// </param>
/// <param name="Missing">The acknowledged writes that some node still lacked then.</param>
/// <param name="Live">The traffic while the link was up.</param>
/// <param name="CatchUp">The traffic that delivered the writes of the cut.</param>
public sealed record RegionResult(double ConvergedSeconds, int Missing, LinkTraffic Live, LinkTraffic CatchUp)
{
    public IReadOnlyList<string> Sentences() =>
    [
        Missing == 0
            ? string.Create(
                CultureInfo.InvariantCulture, $"{ConvergedSeconds:0.0} s after the cut, every node had every acknowledged write.")
            : string.Create(CultureInfo.InvariantCulture, $"{ConvergedSeconds:0} s after the cut, nodes still lacked {Missing} writes."),
        $"While the link was up, {Live}.",
        $"To catch up, {CatchUp}.",
    ];
}

/// <summary>The bytes that crossed the link between the regions during a period, and the bytes that were written during it.</summary>
/// <param name="Written">The bytes of the values that were written.</param>
/// <param name="Crossed">The bytes between the data centres, in both directions, with heartbeats and without TCP's headers.</param>
public sealed record LinkTraffic(long Written, long Crossed)
{
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Crossed / 1_000:#,##0} kB crossed for {Written / 1_000:#,##0} kB of JSON");
}
