using System.Globalization;
using System.Text;

namespace Coterie.Tools.Copy;

/// <summary>Formats and parses times with the strftime directives of cqlsh's DATETIMEFORMAT, such as <c>%d/%m/%Y %H:%M</c>.</summary>
public sealed class DateTimePattern
{
    private const string Known = "YymbdHIMSfpzs%";

    private static readonly long MostSeconds = DateTimeOffset.MaxValue.ToUnixTimeSeconds();

    private readonly string _pattern;
    private bool? _isNumeric;

    /// <exception cref="FormatException">The pattern has an unknown directive.</exception>
    public DateTimePattern(string pattern)
    {
        _pattern = pattern;
        for (var i = pattern.IndexOf('%', StringComparison.Ordinal); i >= 0; i = i + 2 > pattern.Length ? -1 : pattern.IndexOf('%', i + 2))
        {
            if (i + 1 == pattern.Length || !Known.Contains(pattern[i + 1], StringComparison.Ordinal))
            {
                throw new FormatException($"'{pattern[i..Math.Min(i + 2, pattern.Length)]}' is not a date directive; use one of %{string.Join(", %", Known.ToCharArray())}");
            }
        }
    }

    /// <summary>Whether the pattern produces only digits, which could be mistaken for a number of milliseconds.</summary>
    internal bool IsNumeric => _isNumeric ??= Format(DateTimeOffset.UnixEpoch).All(char.IsAsciiDigit);

    /// <summary>Whether the pattern starts with year and day, so that its dates look like ISO 8601 but are not.</summary>
    internal bool HasDayAfterYear => _pattern.StartsWith("%Y-%d", StringComparison.Ordinal);

    public string Format(DateTimeOffset time)
    {
        var text = new StringBuilder();
        for (var i = 0; i < _pattern.Length; i++)
        {
            _ = _pattern[i] == '%' ? text.Append(FormatDirective(_pattern[++i], time)) : text.Append(_pattern[i]);
        }

        return text.ToString();
    }

    /// <summary>
    /// Parses a time; missing fields default to 1970-01-01T00:00:00Z. Returns false if the text does not match the pattern or the time does
    /// not exist. If the pattern has no separators, every field needs all its digits.
    /// </summary>
    public bool TryParse(string text, out DateTimeOffset time) =>
        TryRead(text, out time) && (!IsNumeric || _pattern == "%s" || _pattern.Contains("%f", StringComparison.Ordinal) || Format(time).Length == text.Length);

    private bool TryRead(string text, out DateTimeOffset time)
    {
        time = default;
        var at = 0;
        var read = new Parts();
        for (var i = 0; i < _pattern.Length; i++)
        {
            if (_pattern[i] == '%' && _pattern[++i] != '%')
            {
                if (!read.TryTake(_pattern[i], text, ref at))
                {
                    return false;
                }
            }
            else if (at < text.Length && text[at] == _pattern[i])
            {
                at++;
            }
            else
            {
                return false;
            }
        }

        return at == text.Length && read.TryCombine(out time);
    }

    private static string FormatDirective(char directive, DateTimeOffset time) => directive switch
    {
        'Y' => time.ToString("yyyy", CultureInfo.InvariantCulture),
        'y' => time.ToString("yy", CultureInfo.InvariantCulture),
        'm' => time.ToString("MM", CultureInfo.InvariantCulture),
        'b' => time.ToString("MMM", CultureInfo.InvariantCulture),
        'd' => time.ToString("dd", CultureInfo.InvariantCulture),
        'H' => time.ToString("HH", CultureInfo.InvariantCulture),
        'I' => time.ToString("hh", CultureInfo.InvariantCulture),
        'M' => time.ToString("mm", CultureInfo.InvariantCulture),
        'S' => time.ToString("ss", CultureInfo.InvariantCulture),
        'f' => time.ToString("ffffff", CultureInfo.InvariantCulture),
        'p' => time.ToString("tt", CultureInfo.InvariantCulture),
        'z' => "+0000",
        's' => time.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
        _ => "%",
    };

    private struct Parts
    {
        private long? _seconds;
        private int? _year;
        private int? _month;
        private int? _day;
        private int _hour;
        private int _minute;
        private int _second;
        private int _microseconds;
        private int _offsetMinutes;
        private bool? _isAfternoon;

        public bool TryTake(char directive, string text, ref int at)
        {
            switch (directive)
            {
                case 'p':
                    var half = text.AsSpan(at, Math.Min(2, text.Length - at));
                    at += half.Length;
                    _isAfternoon = half.Equals("PM", StringComparison.OrdinalIgnoreCase);
                    return _isAfternoon.Value || half.Equals("AM", StringComparison.OrdinalIgnoreCase);
                case 'b':
                    _month = MonthNames.Take(text, ref at);
                    return _month is not null;
                case 'z':
                    return TryTakeZone(text, ref at);
                case 'f':
                    var start = at;
                    if (!TryTakeDigits(text, ref at, 6, out var fraction))
                    {
                        return false;
                    }

                    _microseconds = (int)fraction * (int)Math.Pow(10, 6 - (at - start));
                    return true;
                default:
                    if (!TryTakeDigits(text, ref at, directive switch { 'Y' => 4, 's' => 12, _ => 2 }, out var number))
                    {
                        return false;
                    }

                    Set(directive, number);
                    return true;
            }
        }

        public readonly bool TryCombine(out DateTimeOffset time)
        {
            time = default;
            if (_seconds is { } seconds)
            {
                time = seconds <= MostSeconds ? DateTimeOffset.FromUnixTimeSeconds(seconds) : default;
                return seconds <= MostSeconds;
            }

            var (year, month, day) = (_year ?? 1970, _month ?? 1, _day ?? 1);
            var hour = _isAfternoon is { } afternoon ? (_hour % 12) + (afternoon ? 12 : 0) : _hour;
            if (year < 1 || month is < 1 or > 12 || day < 1 || day > System.DateTime.DaysInMonth(year, month) || hour > 23 || _minute > 59 || _second > 59
                || (_isAfternoon is not null && _hour is < 1 or > 12))
            {
                return false;
            }

            var local = new DateTimeOffset(year, month, day, hour, _minute, _second, TimeSpan.Zero).AddMicroseconds(_microseconds);
            var ticks = local.Ticks - (_offsetMinutes * TimeSpan.TicksPerMinute);
            time = ticks >= 0 && ticks <= DateTimeOffset.MaxValue.Ticks ? new DateTimeOffset(ticks, TimeSpan.Zero) : default;
            return ticks >= 0 && ticks <= DateTimeOffset.MaxValue.Ticks;
        }

        private void Set(char directive, long number)
        {
            _ = directive switch
            {
                'Y' => _year = (int)number,

                // As in POSIX, 69 to 99 mean 1969 to 1999.
                'y' => _year = (int)number + (number < 69 ? 2000 : 1900),
                'm' => _month = (int)number,
                'd' => _day = (int)number,
                'H' or 'I' => _hour = (int)number,
                'M' => _minute = (int)number,
                'S' => _second = (int)number,
                _ => _seconds = number,
            };
        }

        private bool TryTakeZone(string text, ref int at)
        {
            if (at < text.Length && text[at] == 'Z')
            {
                at++;
                return true;
            }

            if (at == text.Length || text[at] is not ('+' or '-'))
            {
                return false;
            }

            var sign = text[at++] == '-' ? -1 : 1;
            if (!TryTakeDigits(text, ref at, 2, out var hours))
            {
                return false;
            }

            at += at < text.Length && text[at] == ':' ? 1 : 0;
            var isWhole = TryTakeDigits(text, ref at, 2, out var minutes);
            _offsetMinutes = sign * (int)((hours * 60) + minutes);
            return isWhole;
        }

        private static bool TryTakeDigits(string text, ref int at, int most, out long number)
        {
            number = 0;
            var start = at;
            while (at < text.Length && at - start < most && char.IsAsciiDigit(text[at]))
            {
                number = (number * 10) + text[at++] - '0';
            }

            return at > start;
        }
    }
}
