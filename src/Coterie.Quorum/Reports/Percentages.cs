using System.Globalization;

namespace Coterie.Quorum.Reports;

/// <summary>Formats fractions as percentages. A value below 1 is never shown as 100 %, nor one above 0 as 0 %.</summary>
public static class Percentages
{
    // A longer run of nines is unreadable.
    private const double LeastMissing = 1e-10;
    private const double LeastShare = 1e-3;

    /// <summary>Formats a fraction with one more digit than it has leading nines.</summary>
    public static string Of(double share) => Of(share, 1 - share);

    /// <summary>Formats the fraction of time in which requests succeed.</summary>
    public static string Of(AvailabilityReport report) => Of(report.Availability, report.Unavailability);

    /// <param name="missing">1 − share, passed separately because it may be too small to survive in the share's double.</param>
    private static string Of(double share, double missing)
    {
        var digits = missing > 0 ? Math.Clamp((int)Math.Ceiling(-Math.Log10(missing)), 1, 12) : 0;
        return missing is > 0 and < LeastMissing ? "more than 99.99999999 %"
            : share is > 0 and < LeastShare ? "less than 0.1 %"
            : (share * 100).ToString("0." + new string('#', digits), CultureInfo.InvariantCulture) + " %";
    }
}
