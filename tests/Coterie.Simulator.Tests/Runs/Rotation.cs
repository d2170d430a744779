using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>
/// Divides the planted mistakes into shares, of which <c>COTERIE_ROTATION</c> selects one. <c>test.sh</c> sets it from the commit for the
/// integration tier. Those tests check the checkers, which seldom change, so their time is better spent on the product.
/// </summary>
internal static class Rotation
{
    public const int Shares = 10;

    /// <summary>Skips the current test if another share is selected. <c>test.sh</c> knows the reason, and does not list the test.</summary>
    public static void SkipUnlessDue() => Assert.SkipWhen(
        Environment.GetEnvironmentVariable("COTERIE_ROTATION") is { Length: > 0 } turn
            && !IsDue(TestContext.Current.Test!.TestDisplayName, long.Parse(turn, CultureInfo.InvariantCulture)),
        "left to another commit");

    public static bool IsDue(string test, long turn) => (XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(test)) + turn) % Shares == 0;
}
