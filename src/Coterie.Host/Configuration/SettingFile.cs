using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Coterie.Host.Configuration;

/// <summary>Reads a JSON configuration file. It is UTF-8, unless a byte order mark says otherwise.</summary>
internal static class SettingFile
{
    /// <summary>Encodings that throw on invalid bytes. UTF-32 is first, because its byte order mark begins with UTF-16's.</summary>
    private static readonly Encoding[] Encodings =
    [
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
        new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true),
    ];

    /// <summary>Returns the file's values, with keys of the form <c>Section:Key</c>.</summary>
    /// <exception cref="FormatException">The file is not valid in its encoding, or is not a JSON object.</exception>
    public static IEnumerable<KeyValuePair<string, string?>> Read(string path)
    {
        using var json = new MemoryStream(Encoding.UTF8.GetBytes(Decode(File.ReadAllBytes(path))));
        try
        {
            return new ConfigurationBuilder().AddJsonStream(json).Build().AsEnumerable();
        }
        catch (JsonException e)
        {
            // The message ends with a position that counts from 0.
            var reason = e.Message.Split(" LineNumber:")[0];
            throw new FormatException($"line {e.LineNumber + 1}: {reason}", e);
        }
        catch (InvalidOperationException e)
        {
            // A string has an escape for half of a surrogate pair.
            throw new FormatException(e.Message, e);
        }
    }

    private static string Decode(byte[] bytes)
    {
        var marked = Array.Find(Encodings, encoding => bytes.AsSpan().StartsWith(encoding.Preamble));
        var encoding = marked ?? Encodings[^1];
        var content = bytes.AsSpan(marked?.Preamble.Length ?? 0);
        try
        {
            return encoding.GetString(content);
        }
        catch (DecoderFallbackException e)
        {
            var lenient = Encoding.GetEncoding(encoding.CodePage);
            var before = lenient.GetString(content[..Math.Clamp(e.Index, 0, content.Length)]);
            var line = before.Count('\n') + 1;
            var name = encoding.WebName.ToUpperInvariant();
            throw new FormatException($"line {line}: the text is not valid {name}; save the file as UTF-8", e);
        }
    }
}
