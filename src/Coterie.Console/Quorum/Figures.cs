using System.Globalization;
using Coterie.Quorum.Reports;

namespace Coterie.WebConsole.Quorum;

/// <summary>Formats numbers for the quorum page.</summary>
internal static class Figures
{
    /// <summary>Formats an availability in nines, for the chart's axes.</summary>
    public static string Nines(double value) => double.IsInfinity(value) ? "all" : value.ToString("0.#", CultureInfo.InvariantCulture);

    /// <summary>Formats about three significant digits, but keeps all digits before the decimal point.</summary>
    public static string Plain(double value) => value.ToString(value < 10 ? "0.##" : value < 100 ? "0.#" : "0", CultureInfo.InvariantCulture);

    /// <summary>Formats a percentage with two decimals, or more if rounding would wrongly show 100 %.</summary>
    public static string Share(double value) =>
        value is > .9999 and < 1 ? Percentages.Of(value) : value.ToString("0.## %", CultureInfo.InvariantCulture);

    /// <summary>Formats a count with thousands separators.</summary>
    public static string Count(int value) => value.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Returns the start of a percentage axis for the smallest value. It zooms in on values near 1.</summary>
    public static double SeenFrom(double least) => least switch { < .5 => 0, < .9 => .5, < .98 => .9, _ => .96 };
}
