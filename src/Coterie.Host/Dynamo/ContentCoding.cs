using System.Buffers.Binary;
using System.Globalization;
using System.IO.Compression;
using System.IO.Hashing;

namespace Coterie.Host.Dynamo;

/// <summary>An HTTP content coding that DynamoDB supports for requests and responses: gzip, or deflate (the zlib format).</summary>
internal sealed class ContentCoding
{
    /// <summary>As in DynamoDB, smaller responses are never compressed.</summary>
    private const int ResponseBytesMin = 4096;
    private const int GzipTrailerBytes = 8;

    private static readonly ContentCoding Gzip = new("gzip");
    private static readonly ContentCoding[] All = [Gzip, new("deflate")];

    /// <summary>The fastest level that builds Huffman codes. Level 1 does not shrink text that has few repetitions, such as ids and Base64.</summary>
    private static readonly ZLibCompressionOptions Fast = new() { CompressionLevel = 2 };

    private ContentCoding(string name) => Name = name;

    public string Name { get; }

    /// <summary>Returns null for any other name. Some clients send plain JSON with a Content-Encoding such as <c>utf-8</c>, which must keep working.</summary>
    public static ContentCoding? Named(string name) => Array.Find(All, coding => coding.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Chooses the coding that Accept-Encoding gives the highest weight, and the first of equals. Null means no compression.</summary>
    public static ContentCoding? ForResponse(string? accepted, int bytes)
    {
        if (bytes < ResponseBytesMin || accepted is null)
        {
            return null;
        }

        var offers = accepted.Split(',').Select(static offer => offer.Split(';', StringSplitOptions.TrimEntries)).ToList();
        var named = offers.Select(static offer => (Coding: Named(offer[0]), Weight: WeightOf(offer))).Where(static offer => offer.Coding is not null).ToList();
        var anyWeight = offers.Find(static offer => offer[0] == "*") is { } any ? WeightOf(any) : 0;
        named.AddRange([.. All.Except(named.Select(static offer => offer.Coding)).Select(coding => (coding, anyWeight))]);
        return named.MaxBy(static offer => offer.Weight) is { Weight: > 0 } best ? best.Coding : null;
    }

    public ReadOnlyMemory<byte> Compress(ReadOnlySpan<byte> body)
    {
        var output = new MemoryStream();
        using (Stream stream = this == Gzip ? new GZipStream(output, Fast, leaveOpen: true) : new ZLibStream(output, Fast, leaveOpen: true))
        {
            stream.Write(body);
        }

        return output.GetBuffer().AsMemory(0, (int)output.Length);
    }

    public Stream Inflating(Stream sent) => this == Gzip ? new GZipStream(sent, CompressionMode.Decompress) : new ZLibStream(sent, CompressionMode.Decompress);

    /// <summary>Checks the trailer of the body, or of its last gzip member. The streams report neither a cut nor extra bytes.</summary>
    public bool IsComplete(ReadOnlySpan<byte> sent, ReadOnlySpan<byte> inflated) => this != Gzip
        ? sent.Length > sizeof(uint) && BinaryPrimitives.ReadUInt32BigEndian(sent[^sizeof(uint)..]) == Adler32Of(inflated)
        : sent.Length > GzipTrailerBytes && BinaryPrimitives.ReadUInt32LittleEndian(sent[^sizeof(uint)..]) is var size && size <= inflated.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(sent[^GzipTrailerBytes..]) == Crc32.HashToUInt32(inflated[^(int)size..]);

    /// <summary>The checksum of the zlib format (RFC 1950 §8.2). The sums of a request's 16 MiB fit in 64 bits.</summary>
    private static uint Adler32Of(ReadOnlySpan<byte> bytes)
    {
        const int Modulus = 65_521;
        var (sum, sumOfSums) = (1L, 0L);
        foreach (var next in bytes)
        {
            sum += next;
            sumOfSums += sum;
        }

        return (uint)(((sumOfSums % Modulus) << 16) | (sum % Modulus));
    }

    /// <summary>Reads the weight as DynamoDB does: from the first parameter, at most 1, and 1 if it is malformed.</summary>
    private static double WeightOf(string[] offer) =>
        offer is [_, var parameter, ..] && double.TryParse(parameter.AsSpan(parameter.IndexOf('=') + 1), CultureInfo.InvariantCulture, out var weight) ? Math.Min(weight, 1) : 1;
}
