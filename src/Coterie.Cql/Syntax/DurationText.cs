using System.Globalization;

namespace Coterie.Cql.Syntax;

/// <summary>
/// Parses the three duration formats (CQL reference, "Working with durations"): with units, <c>1y2mo3w4d5h6m7s8ms9us10ns</c>; ISO 8601 with
/// designators, <c>P1Y2M3DT4H5M6S</c> or <c>P3W</c>; and ISO 8601's alternative format, <c>P0001-02-03T04:05:06</c>. Units are
/// case-insensitive; ISO 8601 must be in upper case.
/// </summary>
internal static class DurationText
{
    private const long NanosecondsPerSecond = 1_000_000_000;
    private const int WeekRank = 3;
    private const int LastRankOfDate = 4;

    // The rank gives the required order: units go from largest to smallest, each at most once.
    private static readonly (string Name, int Rank, long Months, long Days, long Nanoseconds)[] Units =
    [
        ("ns", 10, 0, 0, 1),
        ("us", 9, 0, 0, 1_000), ("µs", 9, 0, 0, 1_000), ("μs", 9, 0, 0, 1_000),
        ("ms", 8, 0, 0, 1_000_000),
        ("mo", 2, 1, 0, 0),
        ("y", 1, 12, 0, 0),
        ("w", 3, 0, 7, 0),
        ("d", 4, 0, 1, 0),
        ("h", 5, 0, 0, 3_600 * NanosecondsPerSecond),
        ("m", 6, 0, 0, 60 * NanosecondsPerSecond),
        ("s", 7, 0, 0, NanosecondsPerSecond),
    ];

    /// <summary>Whether the word has the shape of a duration with units; its order and range are checked by <see cref="TryParse"/>.</summary>
    public static bool IsUnits(ReadOnlySpan<char> word) => TryParseUnits(word, out _, out _, out _, checkOrder: false);

    /// <summary>Whether an ISO alternative-format duration starts here. The lexer would otherwise split it.</summary>
    public static bool IsAlternativeIsoAt(string text, int start, out int length)
    {
        const string Pattern = "Pdddd-dd-ddTdd:dd:dd";
        length = Pattern.Length;
        if (start + length > text.Length)
        {
            return false;
        }

        for (var i = 0; i < length; i++)
        {
            var c = text[start + i];
            if (Pattern[i] == 'd' ? !char.IsAsciiDigit(c) : c != Pattern[i])
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Parses an unsigned duration in any format. Returns false if it is malformed or a part is out of range.</summary>
    public static bool TryParse(ReadOnlySpan<char> word, out int months, out int days, out long nanoseconds)
    {
        long wideMonths = 0, wideDays = 0;
        nanoseconds = 0;
        var found = word.Length > 1 && word[0] == 'P'
            ? word.Contains('-') ? TryParseAlternative(word, out wideMonths, out wideDays, out nanoseconds)
                                 : TryParseDesignators(word[1..], out wideMonths, out wideDays, out nanoseconds)
            : TryParseUnits(word, out wideMonths, out wideDays, out nanoseconds, checkOrder: true);
        months = (int)Math.Min(wideMonths, int.MaxValue);
        days = (int)Math.Min(wideDays, int.MaxValue);
        return found && wideMonths <= int.MaxValue && wideDays <= int.MaxValue;
    }

    private static bool TryParseUnits(ReadOnlySpan<char> word, out long months, out long days, out long nanoseconds, bool checkOrder)
    {
        months = days = nanoseconds = 0;
        var rank = 0;
        var at = 0;
        while (at < word.Length)
        {
            if (!TryReadNumber(word, ref at, out var number) || !TryReadUnit(word, ref at, out var unit))
            {
                return false;
            }

            if (checkOrder && unit.Rank <= rank)
            {
                return false;
            }

            rank = unit.Rank;
            if (!TryAdd(ref months, number, unit.Months) || !TryAdd(ref days, number, unit.Days)
                || !TryAdd(ref nanoseconds, number, unit.Nanoseconds))
            {
                return !checkOrder;
            }
        }

        return word.Length > 0;
    }

    private static bool TryReadUnit(
        ReadOnlySpan<char> word, ref int at, out (string Name, int Rank, long Months, long Days, long Nanoseconds) unit)
    {
        foreach (var candidate in Units)
        {
            var rest = word[at..];
            if (rest.StartsWith(candidate.Name, StringComparison.OrdinalIgnoreCase)
                && (rest.Length == candidate.Name.Length || char.IsAsciiDigit(rest[candidate.Name.Length])))
            {
                at += candidate.Name.Length;
                unit = candidate;
                return true;
            }
        }

        unit = default;
        return false;
    }

    private static bool TryParseDesignators(ReadOnlySpan<char> word, out long months, out long days, out long nanoseconds)
    {
        months = days = nanoseconds = 0;
        var inTime = false;
        var rank = 0;
        var at = 0;
        while (at < word.Length)
        {
            if (!inTime && word[at] == 'T')
            {
                inTime = true;
                at++;
                continue;
            }

            if (!TryReadNumber(word, ref at, out var number) || at >= word.Length)
            {
                return false;
            }

            var (next, perMonth, perDay, perTime) = Designator(word[at++], inTime);
            var isWeekBesideOthers = next == WeekRank && (rank > 0 || at < word.Length);
            if (next <= rank || isWeekBesideOthers
                || !TryAdd(ref months, number, perMonth) || !TryAdd(ref days, number, perDay) || !TryAdd(ref nanoseconds, number, perTime))
            {
                return false;
            }

            rank = next;
        }

        // A T must be followed by a time part.
        return inTime ? rank > LastRankOfDate : rank > 0;
    }

    private static (int Rank, long Months, long Days, long Nanoseconds) Designator(char designator, bool inTime) => (designator, inTime) switch
    {
        ('Y', false) => (1, 12, 0, 0),
        ('M', false) => (2, 1, 0, 0),
        ('W', false) => (WeekRank, 0, 7, 0),
        ('D', false) => (LastRankOfDate, 0, 1, 0),
        ('H', true) => (5, 0, 0, 3_600 * NanosecondsPerSecond),
        ('M', true) => (6, 0, 0, 60 * NanosecondsPerSecond),
        ('S', true) => (7, 0, 0, NanosecondsPerSecond),
        _ => (0, 0, 0, 0),
    };

    private static bool TryParseAlternative(ReadOnlySpan<char> word, out long months, out long days, out long nanoseconds)
    {
        // The lexer has checked the shape Pdddd-dd-ddTdd:dd:dd, but a string literal may contain anything.
        months = days = nanoseconds = 0;
        if (!IsAlternativeIsoAt(word.ToString(), 0, out var length) || length != word.Length)
        {
            return false;
        }

        months = (Digits(word[1..5]) * 12) + Digits(word[6..8]);
        days = Digits(word[9..11]);
        nanoseconds = ((Digits(word[12..14]) * 3_600) + (Digits(word[15..17]) * 60) + Digits(word[18..20])) * NanosecondsPerSecond;
        return true;
    }

    private static long Digits(ReadOnlySpan<char> digits) => long.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture);

    private static bool TryReadNumber(ReadOnlySpan<char> word, ref int at, out long number)
    {
        var start = at;
        while (at < word.Length && char.IsAsciiDigit(word[at]))
        {
            at++;
        }

        if (!long.TryParse(word[start..at], NumberStyles.None, CultureInfo.InvariantCulture, out number))
        {
            // A number with too many digits is still well-formed; it is rejected later as out of range.
            number = long.MaxValue;
        }

        return at > start;
    }

    private static bool TryAdd(ref long total, long number, long factor)
    {
        if (factor == 0)
        {
            return true;
        }

        var sum = total + ((Int128)number * factor);
        total = sum > long.MaxValue ? long.MaxValue : (long)sum;
        return sum <= long.MaxValue;
    }
}
