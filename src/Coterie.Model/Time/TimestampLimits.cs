using System.Globalization;
using Coterie.Model.Formats;

namespace Coterie.Model.Time;

/// <summary>
/// How far a client's timestamp may be from the node's time. A write from a slow clock is acknowledged but hidden, and one from a fast
/// clock hides the later writes of all other clients.
/// </summary>
public static class TimestampLimits
{
    /// <summary>The configuration key that lifts the limits. Every refusal names it.</summary>
    public const string Setting = "Cql:AllowAnyTimestamp";

    private const long Second = 1_000_000;
    private const long Day = 24 * 60 * 60 * Second;
    private const long DriverAheadMax = 10 * Second;
    private const long DriverBehindMax = 5 * 60 * Second;
    private const long GivenAheadMax = 3 * Day;

    /// <summary>Earlier timestamps are not from a wrong clock, but in another unit, such as milliseconds.</summary>
    private const long ClockBehindMax = 365 * Day;

    /// <summary>The limits begin after an upgrade, so that no request fails on only some nodes.</summary>
    public static FormatLevel Since { get; } = new(13);

    /// <summary>Why the timestamp is refused; null if it is not.</summary>
    /// <param name="isGiven">Whether it is from USING TIMESTAMP, and not from a driver's clock.</param>
    public static string? Refusal(WriteTimestamp timestamp, bool isGiven, CreationTime now)
    {
        var (at, here) = (timestamp.Microseconds, now.Milliseconds * 1000);
        var (problem, advice) =
            isGiven ? (at > here + GivenAheadMax ? "more than three days ahead of" : null, "Its unit is microseconds")
            : at > here + DriverAheadMax ? ("more than ten seconds ahead of", "Set the client's clock")
            : (at < here - DriverBehindMax && at > here - ClockBehindMax ? "more than five minutes behind" : null,
                "Set the client's clock, or write USING TIMESTAMP");
        return problem is null
            ? null
            : $"{(isGiven ? "USING TIMESTAMP" : "The driver's timestamp")} {Format(at)} is {problem} the node's time, {Format(here)}, "
                + $"so writes could be lost. {advice}. The setting {Setting} lifts this limit";
    }

    private static string Format(long microseconds) => microseconds / 1000 <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        ? string.Create(CultureInfo.InvariantCulture, $"{microseconds} ({DateTimeOffset.FromUnixTimeMilliseconds(microseconds / 1000):u})")
        : microseconds.ToString(CultureInfo.InvariantCulture);
}
