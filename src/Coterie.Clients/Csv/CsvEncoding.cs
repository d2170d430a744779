using System.Text;

namespace Coterie.Clients.Csv;

/// <summary>Makes UTF-8 of a file in whatever encoding it is. Not said, it is UTF-8 or, by its byte-order mark or the zeros between its letters, UTF-16.</summary>
public static class CsvEncoding
{
    /// <exception cref="FormatException">There is no such encoding.</exception>
    public static Encoding Named(string name)
    {
        // Python's names, as in Cassandra's shell, beside those of the IANA.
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
            return CodePagesEncodingProvider.Instance.GetEncoding(known) ?? Encoding.GetEncoding(known);
        }
        catch (ArgumentException)
        {
            throw new FormatException($"there is no encoding '{name}'; the encodings are utf-8, utf-16, windows-1252, iso-8859-1 and others");
        }
    }

    /// <param name="encoding">Null: it is found out, where the source can be read again from its beginning.</param>
    public static Stream AsUtf8(Stream source, Encoding? encoding)
    {
        var found = encoding ?? (source.CanSeek ? Detect(source) : null);
        return found is null or UTF8Encoding ? source : Encoding.CreateTranscodingStream(source, found, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
    }

    private static Encoding? Detect(Stream source)
    {
        Span<byte> first = stackalloc byte[4];
        var length = source.ReadAtLeast(first, first.Length, throwOnEndOfStream: false);
        source.Position = 0;
        return length < 2 ? null
            : (first[0], first[1]) switch
            {
                (0xFF, 0xFE) or (not 0, 0) => Encoding.Unicode,
                (0xFE, 0xFF) or (0, not 0) => Encoding.BigEndianUnicode,
                _ => null,
            };
    }
}
