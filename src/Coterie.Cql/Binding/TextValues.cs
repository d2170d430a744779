using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Coterie.Cql.Binding;

/// <summary>Parses times and IP addresses from strings (CQL reference, "Working with timestamps", "dates", "times").</summary>
internal static partial class TextValues
{
    private const long MillisecondsPerDay = 86_400_000;
    private const long EpochDay = 1L << 31;
    private const int LengthMax = 64;

    /// <summary>
    /// Milliseconds since the Unix epoch. The default zone is UTC, and fractions are truncated to three digits. As in Cassandra, a day past
    /// the end of the month means its last day, and 24:00 is the start of the next day.
    /// </summary>
    public static long Timestamp(string text)
    {
        if (text.Length <= LengthMax && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var milliseconds))
        {
            return milliseconds;
        }

        var match = Match(TimestampPattern(), text, "yyyy-mm-dd[(T| )hh:mm[:ss[.fff]]][zone]");
        var (year, month, ofMonth) = (Number(match, "y"), (int)Number(match, "m"), (int)Number(match, "d"));
        var day = DaysSinceEpoch(year, month, ofMonth <= 31 ? Math.Min(ofMonth, Calendar.DaysOf(year, month)) : ofMonth);
        var ofDay = (Number(match, "h") * 3_600_000) + (Number(match, "n") * 60_000) + (Number(match, "s") * 1_000);
        var fraction = match.Groups["f"].Value;
        if (ofDay != MillisecondsPerDay || fraction.Trim('0').Length > 0)
        {
            CheckTime(match);
        }

        ofDay += fraction.Length == 0 ? 0 : long.Parse(fraction.PadRight(3, '0')[..3], NumberStyles.None, CultureInfo.InvariantCulture);
        var zone = (Number(match, "zh") * 60) + Number(match, "zm");
        var offset = (match.Groups["zs"].Value == "-" ? -zone : zone) * 60_000;
        return checked((long)(((Int128)day * MillisecondsPerDay) + ofDay - offset));
    }

    /// <summary>The date in wire format: days, where 2^31 is 1970-01-01. A string of digits is taken as that number.</summary>
    public static uint Date(string text)
    {
        if (uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var days))
        {
            return days;
        }

        var match = Match(DatePattern(), text, "yyyy-mm-dd");
        return checked((uint)(DaysSinceEpoch(Number(match, "y"), (int)Number(match, "m"), (int)Number(match, "d")) + EpochDay));
    }

    /// <summary>Nanoseconds since midnight. A string of digits is taken as that number.</summary>
    public static long TimeOfDay(string text)
    {
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var nanoseconds))
        {
            return nanoseconds;
        }

        var match = Match(TimePattern(), text, "hh:mm:ss[.fffffffff]");
        CheckTime(match);
        var seconds = (Number(match, "h") * 3_600) + (Number(match, "n") * 60) + Number(match, "s");
        var fraction = match.Groups["f"].Value;
        return (seconds * 1_000_000_000) + (fraction.Length == 0
            ? 0
            : long.Parse(fraction.PadRight(9, '0'), NumberStyles.None, CultureInfo.InvariantCulture));
    }

    /// <summary>Parses a dotted IPv4 or an IPv6 address; an IPv4-mapped one becomes IPv4. Host names are not resolved.</summary>
    public static byte[] Inet(string text)
    {
        if (text.Length <= LengthMax && DottedPattern().IsMatch(text))
        {
            // Avoids IPAddress, which reads parts with a leading zero as octal.
            return Array.ConvertAll(text.Split('.'), part => byte.Parse(part, NumberStyles.None, CultureInfo.InvariantCulture));
        }

        var known = text.Length <= LengthMax && !text.Contains('%', StringComparison.Ordinal) && !text.Contains('[', StringComparison.Ordinal)
            && text.Contains(':', StringComparison.Ordinal);
        return known && IPAddress.TryParse(text, out var address)
            ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes()
            : throw new FormatException("it is not an IP address");
    }

    private static Match Match(Regex pattern, string text, string format)
    {
        var match = text.Length <= LengthMax ? pattern.Match(text) : System.Text.RegularExpressions.Match.Empty;
        return match.Success ? match : throw new FormatException($"it is not of the form {format}");
    }

    private static long Number(Match match, string group) =>
        match.Groups[group] is { Success: true } found ? long.Parse(found.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture) : 0;

    private static void CheckTime(Match match)
    {
        if (Number(match, "h") > 23 || Number(match, "n") > 59 || Number(match, "s") > 59 || Number(match, "zh") > 18 || Number(match, "zm") > 59)
        {
            throw new FormatException("it has hours, minutes or seconds that do not exist");
        }
    }

    private static long DaysSinceEpoch(long year, int month, int day) => day >= 1 && day <= Calendar.DaysOf(year, month)
        ? Calendar.DaysSinceEpoch(year, month, day)
        : throw new FormatException("it has a month or a day that does not exist");

    [GeneratedRegex(
        @"\A(?<y>[+-]?[0-9]{4,9})-(?<m>[0-9]{1,2})-(?<d>[0-9]{1,2})"
            + @"(?:[T ](?<h>[0-9]{1,2}):(?<n>[0-9]{2})(?::(?<s>[0-9]{2})(?:\.(?<f>[0-9]{0,9}))?)?)?"
            + @" ?(?:Z|UTC|GMT|(?<zs>[+-])(?<zh>[0-9]{2}):?(?<zm>[0-9]{2})?)?\z"
            + @"|\A(?<y>[+-]?[0-9]{4,7})-(?<m>[0-9]{1,2})-(?<d>[0-9]{1,2})z\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex TimestampPattern();

    [GeneratedRegex(@"\A(?<y>[+-]?[0-9]{4,7})-(?<m>[0-9]{1,2})-(?<d>[0-9]{1,2})\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex DatePattern();

    [GeneratedRegex(@"\A(?<h>[0-9]{1,2}):(?<n>[0-9]{1,2}):(?<s>[0-9]{1,2})(?:\.(?<f>[0-9]{1,9}))?\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex TimePattern();

    [GeneratedRegex(@"\A[0-9]{1,3}(\.[0-9]{1,3}){3}\z", RegexOptions.CultureInvariant)]
    private static partial Regex DottedPattern();
}
