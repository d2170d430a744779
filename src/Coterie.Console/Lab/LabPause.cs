using Coterie.Tools.Lab;

namespace Coterie.WebConsole.Lab;

/// <summary>Chooses the colour of a gap between acknowledged writes by its length, for the headline figure, the timeline and the fault table.</summary>
internal static class LabPause
{
    public const string Brief = "good";
    public const string Noticeable = "warn";
    public const string Outage = "bad";

    public const double OutageMs = 1_000;

    public static double NoticeableMs => LabTimeline.GapDrawn.TotalMilliseconds;

    /// <summary>Returns a CSS class. The length is rounded as it is displayed, so that a number never contradicts the legend.</summary>
    public static string ClassOf(double milliseconds) => Math.Round(milliseconds) switch
    {
        >= OutageMs => Outage,
        var shown when shown >= NoticeableMs => Noticeable,
        _ => Brief,
    };
}
