using System.Globalization;

namespace Coterie.Quorum.Reports;

/// <summary>Formats fractions as percentages. A value below 1 is never shown as 100 %, nor one above 0 as 0 %.</summary>
public static class Percentages
{
    // Fractions closer to 1 than this are shown as "more than 99.99999999 %", since a longer run of nines is unreadable.
    private const double LeastMissing = 1e-10;
    private const double LeastShare = 1e-3;

    /// <summary>Formats a fraction as a percentage. The closer the fraction is to 1, the more decimal places are shown.</summary>
    public static string Of(double share) => Of(share, 1 - share);

    /// <summary>Formats the fraction of time in which requests succeed.</summary>
    public static string Of(AvailabilityReport report) => Of(report.Availability, report.Unavailability);

    /// <param name="missing">1 − share, passed separately because a share very close to 1 loses this difference to rounding.</param>
    private static string Of(double share, double missing)
    {
        var digits = missing > 0 ? Math.Clamp((int)Math.Ceiling(-Math.Log10(missing)), 1, 12) : 0;
        return missing is > 0 and < LeastMissing ? "more than 99.99999999 %"
            : share is > 0 and < LeastShare ? "less than 0.1 %"
            : (share * 100).ToString("0." + new string('#', digits), CultureInfo.InvariantCulture) + " %";
    }
}
