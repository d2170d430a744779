namespace Coterie.Cql;

/// <summary>
/// The proleptic Gregorian calendar, including years outside DateTime's range (Howard Hinnant, "chrono-Compatible Low-Level Date
/// Algorithms").
/// </summary>
internal static class Calendar
{
    private const int DaysOfEra = 146_097;
    private const int EpochInEras = 719_468;

    public static int DaysOf(long year, int month)
    {
        var leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
        return month switch { 2 => leap ? 29 : 28, 4 or 6 or 9 or 11 => 30, >= 1 and <= 12 => 31, _ => 0 };
    }

    /// <summary>The number of days since 1970-01-01.</summary>
    public static long DaysSinceEpoch(long year, int month, int day)
    {
        var shifted = month <= 2 ? year - 1 : year;
        var era = (shifted >= 0 ? shifted : shifted - 399) / 400;
        var yearOfEra = shifted - (era * 400);
        var dayOfYear = (((153 * (month > 2 ? month - 3 : month + 9)) + 2) / 5) + day - 1;
        var dayOfEra = (yearOfEra * 365) + (yearOfEra / 4) - (yearOfEra / 100) + dayOfYear;
        return (era * DaysOfEra) + dayOfEra - EpochInEras;
    }

    public static (long Year, int Month, int Day) DateOf(long daysSinceEpoch)
    {
        var days = daysSinceEpoch + EpochInEras;
        var era = (days >= 0 ? days : days - (DaysOfEra - 1)) / DaysOfEra;
        var dayOfEra = days - (era * DaysOfEra);
        var yearOfEra = (dayOfEra - (dayOfEra / 1_460) + (dayOfEra / 36_524) - (dayOfEra / (DaysOfEra - 1))) / 365;
        var dayOfYear = dayOfEra - ((365 * yearOfEra) + (yearOfEra / 4) - (yearOfEra / 100));
        var shifted = ((5 * dayOfYear) + 2) / 153;
        var month = (int)(shifted < 10 ? shifted + 3 : shifted - 9);
        return (yearOfEra + (era * 400) + (month <= 2 ? 1 : 0), month, (int)(dayOfYear - (((153 * shifted) + 2) / 5) + 1));
    }

    /// <summary>Adds months to a date. If the resulting month has no such day, returns its last day.</summary>
    public static long AddMonths(long daysSinceEpoch, int months)
    {
        var (year, month, day) = DateOf(daysSinceEpoch);
        var all = (year * 12) + month - 1 + months;
        year = (all >= 0 ? all : all - 11) / 12;
        month = (int)(all - (year * 12)) + 1;
        return DaysSinceEpoch(year, month, Math.Min(day, DaysOf(year, month)));
    }
}
