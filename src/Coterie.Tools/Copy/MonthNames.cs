using System.Globalization;

namespace Coterie.Tools.Copy;

/// <summary>Parses English month names, in full or as three letters, ignoring case.</summary>
internal static class MonthNames
{
    private const int ShortLength = 3;

    /// <summary>Reads a month name at the position and returns its number (1 to 12), or null if there is none.</summary>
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
