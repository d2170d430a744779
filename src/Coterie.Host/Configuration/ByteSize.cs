using System.Globalization;

namespace Coterie.Host.Configuration;

/// <summary>Parses and formats byte sizes such as <c>64MiB</c>. Ambiguous units (<c>64MB</c>, <c>64M</c>) are rejected.</summary>
public static class ByteSize
{
    private static readonly (string Unit, long Bytes)[] Units = [("B", 1), ("KiB", 1L << 10), ("MiB", 1L << 20), ("GiB", 1L << 30), ("TiB", 1L << 40)];

    public static string UnitsText { get; } = "B, KiB, MiB, GiB or TiB";

    public static bool TryParse(string text, out long bytes)
    {
        bytes = 0;
        if (!UnitText.TrySplit(text, out var number, out var unit))
        {
            return false;
        }

        foreach (var (name, size) in Units)
        {
            if (name == unit)
            {
                var product = number * size;
                if (product > long.MaxValue || product != decimal.Truncate(product))
                {
                    return false;
                }

                bytes = (long)product;
                return true;
            }
        }

        return false;
    }

    /// <summary>Formats a size in the largest unit that gives a whole number.</summary>
    public static string Format(long bytes)
    {
        for (var i = Units.Length - 1; i >= 0; i--)
        {
            if (bytes % Units[i].Bytes == 0 && bytes != 0)
            {
                return string.Create(CultureInfo.InvariantCulture, $"{bytes / Units[i].Bytes}{Units[i].Unit}");
            }
        }

        return "0B";
    }

    /// <summary>Formats a size rounded for display: <c>12.3 MiB</c>.</summary>
    public static string Describe(long bytes)
    {
        var unit = Units.Length - 1;
        while (unit > 0 && bytes < Units[unit].Bytes)
        {
            unit--;
        }

        var amount = (double)bytes / Units[unit].Bytes;
        return string.Create(CultureInfo.InvariantCulture, $"{(unit == 0 ? bytes : Math.Round(amount, 1)):0.#} {Units[unit].Unit}");
    }
}
