using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace Coterie.Tools.Csv;

/// <summary>Makes UTF-8 of a file in whatever encoding it is. Not said, it is UTF-8 or, by its byte-order mark or the zeros between its letters, UTF-16.</summary>
public static class CsvEncoding
{
    /// <summary>The encoding throws for what it cannot convert, instead of replacing it.</summary>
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
            return CodePagesEncodingProvider.Instance.GetEncoding(known, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(known, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (ArgumentException)
        {
            throw new FormatException($"there is no encoding '{name}'; the encodings are utf-8, utf-16, windows-1252, iso-8859-1 and others");
        }
    }

    /// <param name="source">It may be a pipe.</param>
    /// <param name="encoding">Null: it is detected.</param>
    public static async Task<Stream> AsUtf8Async(Stream source, Encoding? encoding, CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(source, new StreamPipeReaderOptions(bufferSize: 64 * 1024, leaveOpen: true));
        var first = (await pipe.ReadAtLeastAsync(2, cancellationToken)).Buffer;
        encoding ??= Detect(first.ToArray());
        pipe.AdvanceTo(first.Start);
        return encoding is null or UTF8Encoding ? pipe.AsStream() : Encoding.CreateTranscodingStream(pipe.AsStream(), encoding, Encoding.UTF8);
    }

    /// <summary>UTF-8 text may have a zero too, but then not beside each line end.</summary>
    private static Encoding? Detect(ReadOnlySpan<byte> first) => first switch
    {
        [0xFF, 0xFE, ..] => Named("utf-16"),
        [0xFE, 0xFF, ..] or [0, not 0, ..] => Named("utf-16BE"),
        [not 0, 0, ..] when first.Count("\n\0"u8) * 2 >= first.Count((byte)'\n') && first[^1] != '\n' => Named("utf-16"),
        _ => null,
    };
}
