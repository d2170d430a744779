using System.Globalization;

namespace Coterie.Tools.Copy;

/// <summary>Months by their English names, whole or by the first three letters, in any case.</summary>
internal static class MonthNames
{
    private const int ShortLength = 3;

    /// <summary>The number of the month whose name begins there. Null: none does.</summary>
    public static int? Take(string text, ref int at)
    {
        var end = at;
        while (end < text.Length && char.IsAsciiLetter(text[end]))
        {
            end++;
        }

        var name = text[at..end];
        var found = Array.FindIndex(DateTimeFormatInfo.InvariantInfo.MonthNames, month => month.Length > 0
            && (month.Equals(name, StringComparison.OrdinalIgnoreCase) || month[..ShortLength].Equals(name, StringComparison.OrdinalIgnoreCase)));
        at = found < 0 ? at : end;
        return found < 0 ? null : found + 1;
    }
}
