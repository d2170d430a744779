using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace Coterie.Tools.Csv;

/// <summary>Transcodes a file to UTF-8. By default it assumes UTF-8, or UTF-16 if a byte-order mark or zero bytes show it.</summary>
public static class CsvEncoding
{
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

    /// <param name="source">The input, which need not be seekable.</param>
    /// <param name="encoding">Null to detect the encoding.</param>
    public static async Task<Stream> AsUtf8Async(Stream source, Encoding? encoding, CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(source, new StreamPipeReaderOptions(bufferSize: 64 * 1024, leaveOpen: true));
        var first = (await pipe.ReadAtLeastAsync(2, cancellationToken)).Buffer;
        encoding ??= Detect(first.ToArray());
        pipe.AdvanceTo(first.Start);
        return encoding is null or UTF8Encoding ? pipe.AsStream() : Encoding.CreateTranscodingStream(pipe.AsStream(), encoding, Encoding.UTF8);
    }

    /// <summary>Detects UTF-16, or returns null. UTF-8 text may contain zero bytes too, but not next to every line end.</summary>
    private static Encoding? Detect(ReadOnlySpan<byte> first) => first switch
    {
        [0xFF, 0xFE, ..] => Named("utf-16"),
        [0xFE, 0xFF, ..] or [0, not 0, ..] => Named("utf-16BE"),
        [not 0, 0, ..] when first.Count("\n\0"u8) * 2 >= first.Count((byte)'\n') && first[^1] != '\n' => Named("utf-16"),
        _ => null,
    };
}
