using System.Globalization;
using System.Text.RegularExpressions;
using Coterie.Model;

namespace Coterie.Tools.Copy;

/// <summary>
/// Parses dates and times as people and spreadsheets write them: <c>2026-04-13</c>, <c>2026/04/13</c>, <c>20260413</c>, <c>13.4.2026</c>,
/// <c>13-Apr-2026</c>, <c>April 13, 2026</c>, and <c>13/4/2026</c> or <c>4/13/2026</c> if only one reading is a valid date. Ambiguous dates
/// are rejected, since a wrong guess would go unnoticed.
/// </summary>
internal static partial class DateTimeText
{
    private const int LengthMax = 64;

    /// <summary>With DATETIMEFORMAT set, the fewest digits that are read as milliseconds. A shorter number (before 1973) is more likely a date.</summary>
    private const int MillisecondDigits = 12;
    private const long EpochDay = 1L << 31;

    /// <summary>The calendar repeats after 400 years.</summary>
    private const int CycleYears = 400;
    private const long CycleDays = 146_097;
    private const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>Parses a timestamp into Unix milliseconds. A plain integer is taken as milliseconds. The default zone is UTC.</summary>
    public static long Timestamp(string text, DateTimePattern? pattern)
    {
        if (pattern is not null && pattern.TryParse(text, out var time))
        {
            return time.ToUnixTimeMilliseconds();
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var milliseconds))
        {
            return pattern is not null && (pattern.IsNumeric || text.Length < MillisecondDigits)
                && milliseconds > 0 && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? throw Misfit()
                : text.Length == 8 && IsCompactDate(text) ? throw new FormatException("it may be a date or a number of milliseconds: set DATETIMEFORMAT") : milliseconds;
        }

        var match = Unformatted(text, pattern, "a time such as 2026-04-13 17:05:00.000+0000");
        var date = new DateTimeOffset(DateOf(match, text).ToDateTime(TimeOnly.MinValue), TimeSpan.Zero);
        var zone = (Number(match, "zh") * 60) + Number(match, "zm");
        return date.ToUnixTimeMilliseconds() + (NanosecondsOf(match) / 1_000_000) - ((match.Groups["zs"].Value == "-" ? -zone : zone) * 60_000);
    }

    /// <summary>Parses a CQL date: a number of days, where 2^31 is 1970-01-01.</summary>
    public static uint Date(string text, DateTimePattern? pattern)
    {
        if (ExpandedForm().Match(text) is { Success: true } expanded)
        {
            var (cycles, year) = Math.DivRem(long.Parse(expanded.Groups["y"].Value, CultureInfo.InvariantCulture), CycleYears);
            var day = Date($"{(5 * CycleYears) + year}{expanded.Groups["rest"].Value}", null) + ((cycles - 5) * CycleDays);
            return day is >= 0 and <= uint.MaxValue ? (uint)day : throw new FormatException("it is out of range");
        }

        if (pattern is null || !pattern.TryParse(text, out var time))
        {
            var match = Unformatted(text, pattern, "a date such as 2026-04-13");
            time = new DateTimeOffset(DateOf(match, text).ToDateTime(TimeOnly.MinValue), TimeSpan.Zero);
            if (NanosecondsOf(match) != 0 || match.Groups["zs"].Success)
            {
                throw new FormatException("it has a time of day, but the column does not");
            }
        }

        return (uint)((time.ToUnixTimeMilliseconds() / 86_400_000) + EpochDay - (time.ToUnixTimeMilliseconds() % 86_400_000 < 0 ? 1 : 0));
    }

    /// <summary>Formats a CQL date. A year before 1 or after 9999 gets a sign, as in ISO 8601.</summary>
    public static string OfDate(uint day)
    {
        var (cycles, rest) = Math.DivRem(day - EpochDay, CycleDays);
        var date = DateTime.UnixEpoch.AddDays(rest);
        var year = date.Year + (cycles * CycleYears);
        return string.Create(CultureInfo.InvariantCulture, $"{(year is 0 or > 9999 ? "+" : "")}{year:0000}-{date:MM-dd}");
    }

    /// <summary>Parses a time of day into nanoseconds since midnight. A plain integer is taken as nanoseconds.</summary>
    public static long TimeOfDay(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var nanoseconds)
        ? nanoseconds
        : NanosecondsOf(Match(TimeForm(), text, "a time of day such as 17:05:00.000000000"));

    /// <summary>Matches the built-in date and time forms. With DATETIMEFORMAT set, accepts only ISO 8601, which COPY TO always uses for dates.</summary>
    private static Match Unformatted(string text, DateTimePattern? pattern, string wanted) =>
        pattern is null || (text is [_, _, _, _, '-', ..] && !pattern.HasDayAfterYear) ? Match(DateTimeForm(), text, wanted) : throw Misfit();

    private static FormatException Misfit() => new("it does not fit DATETIMEFORMAT");

    private static Match Match(Regex pattern, string text, string wanted)
    {
        var match = text.Length <= LengthMax ? pattern.Match(text) : System.Text.RegularExpressions.Match.Empty;
        return match.Success ? match : throw new FormatException($"it is not {wanted}");
    }

    private static DateOnly DateOf(Match match, string text)
    {
        var (year, first, second) = ((int)Number(match, "y"), (int)Number(match, "a"), (int)Number(match, "b"));
        var isYearFirst = match.Groups["y"].Index == match.Index;
        var isDayFirst = match.Groups["dot"].Success;
        if (!isYearFirst && !isDayFirst && first is >= 1 and <= 12 && second is >= 1 and <= 12 && first != second)
        {
            throw new FormatException($"it is {year:0000}-{first:00}-{second:00} or {year:0000}-{second:00}-{first:00}: choose with DATETIMEFORMAT, '%m/%d/%Y' or '%d/%m/%Y'");
        }

        if (match.Groups["name"] is { Success: true } name)
        {
            var at = name.Index;
            (first, second, isYearFirst) = (MonthNames.Take(text, ref at) ?? 0, first, true);
        }

        var (month, day) = isYearFirst || (!isDayFirst && first <= 12) ? (first, second) : (second, first);
        return year > 0 && month is >= 1 and <= 12 && day >= 1 && day <= System.DateTime.DaysInMonth(year, month)
            ? new DateOnly(year, month, day)
            : throw new FormatException($"there is no such day: {Quoted.Of(text)}");
    }

    private static long NanosecondsOf(Match match)
    {
        var (hour, half) = (Number(match, "h"), match.Groups["half"].Value);
        if (hour > 23 || Number(match, "n") > 59 || Number(match, "s") > 59 || (half.Length > 0 && hour is < 1 or > 12))
        {
            throw new FormatException("there is no such time of day");
        }

        hour = half.Length == 0 ? hour : (hour % 12) + (half[0] is 'P' or 'p' ? 12 : 0);
        var fraction = match.Groups["f"].Value;
        return (((hour * 3_600) + (Number(match, "n") * 60) + Number(match, "s")) * NanosecondsPerSecond)
            + (fraction.Length == 0 ? 0 : long.Parse(fraction.PadRight(9, '0'), NumberStyles.None, CultureInfo.InvariantCulture));
    }

    private static bool IsCompactDate(string text) => DateTimeForm().IsMatch(text) && text[0] is '1' or '2' && string.CompareOrdinal(text, 4, "13", 0, 2) < 0;

    private static long Number(Match match, string group) =>
        match.Groups[group] is { Success: true } found ? long.Parse(found.Value, NumberStyles.None, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(
        """
        \A(?: (?<y>[0-9]{4})-(?<a>[0-9]{1,2})-(?<b>[0-9]{1,2}) | (?<y>[0-9]{4})/(?<a>[0-9]{1,2})/(?<b>[0-9]{1,2}) | (?<y>[0-9]{4})(?<a>[0-9]{2})(?<b>[0-9]{2})
            | (?<a>[0-9]{1,2})(?<dot>\.)(?<b>[0-9]{1,2})\.(?<y>[0-9]{4}) | (?<a>[0-9]{1,2})(?<slash>[/-])(?<b>[0-9]{1,2})\k<slash>(?<y>[0-9]{4})
            | (?<a>[0-9]{1,2})(?<gap>[ -])(?<name>[A-Za-z]{3,9})\k<gap>(?<y>[0-9]{4}) | (?<name>[A-Za-z]{3,9})\ (?<a>[0-9]{1,2}),?\ (?<y>[0-9]{4}) )
        (?: [T\ ]+ (?<h>[0-9]{1,2}):(?<n>[0-9]{2}) (?: :(?<s>[0-9]{2}) (?: [.,](?<f>[0-9]{1,9}) )? )? (?:\ ?(?<half>[AaPp][Mm]))? )?
        (?: \ ?(?: Z | UTC | GMT | (?<zs>[+-])(?<zh>[0-9]{2}):?(?<zm>[0-9]{2})? ) )?\z
        """,
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex DateTimeForm();

    [GeneratedRegex(@"\A(?<h>[0-9]{1,2}):(?<n>[0-9]{2})(:(?<s>[0-9]{2})([.,](?<f>[0-9]{1,9}))?)?( ?(?<half>[AaPp][Mm]))?\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex TimeForm();

    [GeneratedRegex(@"\A(?<y>[+-][0-9]{4,7})(?<rest>-[0-9]{2}-[0-9]{2})\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex ExpandedForm();
}
