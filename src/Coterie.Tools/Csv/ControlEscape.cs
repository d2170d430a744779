using System.Globalization;
using System.Text;

namespace Coterie.Tools.Csv;

/// <summary>How cqlsh writes control characters and the no-break space: <c>\n</c>, <c>\r</c>, <c>\t</c>, or else <c>\x1b</c>.</summary>
internal static class ControlEscape
{
    /// <summary>Returns the escape at the start of the text, or null if there is none.</summary>
    public static (Rune Character, int Length)? Read(ReadOnlySpan<byte> text) => text switch
    {
        [CsvDialect.Backslash, (byte)'n', ..] => (new Rune('\n'), 2),
        [CsvDialect.Backslash, (byte)'r', ..] => (new Rune('\r'), 2),
        [CsvDialect.Backslash, (byte)'t', ..] => (new Rune('\t'), 2),
        [CsvDialect.Backslash, (byte)'x', _, _, ..]
            when byte.TryParse(text[2..4], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code)
                && code is < 0x20 or (>= 0x7F and <= 0xA0) => (new Rune((char)code), 4),
        _ => null,
    };
}
