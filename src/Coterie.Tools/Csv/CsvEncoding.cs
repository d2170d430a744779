using System.Text;

namespace Coterie.Tools.Csv;

/// <summary>The encodings of CSV files and scripts.</summary>
public static class CsvEncoding
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Looks up an encoding by name. The returned encoding throws on data that it cannot convert, instead of substituting characters.</summary>
    /// <exception cref="FormatException">There is no such encoding.</exception>
    public static Encoding Named(string name)
    {
        // Accept Python's encoding names, as cqlsh does, as well as the IANA names.
        if (name.ToUpperInvariant() is "UTF8" or "UTF-8" or "UTF-8-SIG")
        {
            return new UTF8Encoding(encoderShouldEmitUTF8Identifier: name.EndsWith("SIG", StringComparison.OrdinalIgnoreCase));
        }

        var known = name.ToUpperInvariant() switch
        {
            "UTF16" => "utf-16",
            "LATIN1" or "LATIN-1" => "iso-8859-1",
            ['C', 'P', .. var page] when page.All(char.IsAsciiDigit) => $"windows-{page}",
            _ => name,
        };
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(known, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(known, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (ArgumentException)
        {
            throw new FormatException($"there is no encoding '{name}'; the encodings are utf-8, utf-16, windows-1252, iso-8859-1 and others");
        }
    }

    /// <summary>Reads text by its byte-order mark, or else in the given encoding or UTF-8. It leaves the stream open.</summary>
    public static StreamReader Open(Stream source, Encoding? encoding = null) => new(
        source, encoding is null or UTF8Encoding ? StrictUtf8 : encoding, detectEncodingFromByteOrderMarks: true, 4_096, leaveOpen: true);
}
