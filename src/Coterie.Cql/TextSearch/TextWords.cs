using System.Globalization;
using System.Text;

namespace Coterie.Cql.TextSearch;

/// <summary>Splits text at Unicode word boundaries (UAX 29), as far as search needs. A word must have a letter or digit.</summary>
internal static class TextWords
{
    private enum Kind : byte
    {
        Other,
        Letter,
        Digit,

        /// <summary>Han and Hiragana: each character is a word.</summary>
        Ideograph,

        /// <summary>Joins letters and digits, such as an underscore.</summary>
        Joiner,

        /// <summary>A combining mark, which belongs to the preceding character.</summary>
        Mark,
    }

    public static List<string> Of(string text)
    {
        var words = new List<string>();
        var runes = text.EnumerateRunes().ToArray();
        for (var at = 0; at < runes.Length;)
        {
            var end = EndOf(runes, at);
            if (end > at)
            {
                words.Add(string.Concat(runes[at..end].Select(static rune => rune.ToString())));
            }

            at = Math.Max(end, at + 1);
        }

        return words;
    }

    private static int EndOf(Rune[] runes, int at)
    {
        var hasText = false;
        var last = Kind.Other;
        var end = at;
        while (end < runes.Length)
        {
            var kind = KindOf(runes[end]);
            if (kind == Kind.Other)
            {
                var next = end + 1 < runes.Length ? KindOf(runes[end + 1]) : Kind.Other;
                if (last != next || !IsBetween(runes[end], last))
                {
                    break;
                }
            }
            else if (kind == Kind.Ideograph)
            {
                return end == at ? WithMarks(runes, end + 1) : end;
            }
            else if (kind != Kind.Mark)
            {
                hasText |= kind is Kind.Letter or Kind.Digit;
                last = kind;
            }

            end++;
        }

        return hasText ? end : at;
    }

    private static int WithMarks(Rune[] runes, int end)
    {
        while (end < runes.Length && KindOf(runes[end]) == Kind.Mark)
        {
            end++;
        }

        return end;
    }

    /// <summary>Whether this punctuation joins its neighbours: "don't", "a.b" and "1,000.5" are each one word.</summary>
    private static bool IsBetween(Rune rune, Kind around) => around switch
    {
        Kind.Letter => rune.Value is '\'' or '.' or ':' or 0xB7 or 0x2018 or 0x2019,
        Kind.Digit => rune.Value is '\'' or '.' or ',' or ';' or 0x2018 or 0x2019,
        _ => false,
    };

    private static Kind KindOf(Rune rune) => Rune.GetUnicodeCategory(rune) switch
    {
        _ when rune.Value is (>= 0x3041 and <= 0x3096) or (>= 0x3400 and <= 0x9FFF) or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x3FFFF) => Kind.Ideograph,
        UnicodeCategory.DecimalDigitNumber => Kind.Digit,
        UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark or UnicodeCategory.EnclosingMark or UnicodeCategory.Format => Kind.Mark,
        UnicodeCategory.ConnectorPunctuation => Kind.Joiner,
        _ when Rune.IsLetter(rune) => Kind.Letter,
        _ => Kind.Other,
    };
}
