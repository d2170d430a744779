using System.Globalization;

namespace Coterie.Bench;

/// <summary>
/// Judges the figures of a case, and prints one line for each judgement. A <em>bound</em> guards against a regression: it lies outside the
/// figure's noise, and a figure beyond it fails the run. An <em>aim</em> is only reported, as met or missed.
/// </summary>
/// <remarks>test.sh finds the lines for its summary by their first two words.</remarks>
internal static class Verdict
{
    public static bool HasFailed { get; private set; }

    public static void AtMost(string what, double figure, double? bound = null, double? aim = null) =>
        Judge($"{what}: {Text(figure)}, at most", limit => figure <= limit, bound, aim);

    public static void AtLeast(string what, double figure, double? bound = null, double? aim = null) =>
        Judge($"{what}: {Text(figure)}, at least", limit => figure >= limit, bound, aim);

    /// <summary>Checks correctness, such as that no request failed. The run fails if the claim is false.</summary>
    public static void Require(string claim, bool isTrue)
    {
        HasFailed |= !isTrue;
        Console.WriteLine($"check {(isTrue ? "passed" : "failed")}: {claim}");
    }

    private static void Judge(string what, Func<double, bool> isWithin, double? bound, double? aim)
    {
        if (bound is { } limit)
        {
            HasFailed |= !isWithin(limit);
            Console.WriteLine($"bound {(isWithin(limit) ? "held" : "broken")}: {what} {Text(limit)}");
        }

        if (aim is { } wanted)
        {
            Console.WriteLine($"aim {(isWithin(wanted) ? "met" : "missed")}: {what} {Text(wanted)}");
        }
    }

    private static string Text(double figure) => figure.ToString(Math.Abs(figure) < 100 ? "0.###" : "N0", CultureInfo.InvariantCulture);
}
