using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Coterie.Backups.Exports;

/// <summary>
/// The layout of an export, as in Amazon's "DynamoDB table export output format": the folder <c>PREFIX/AWSDynamoDB/ID/</c> has two
/// manifests and the data files.
/// </summary>
internal static class ExportFormat
{
    public const string Root = "AWSDynamoDB";
    public const string Summary = "manifest-summary.json";
    public const string Files = "manifest-files.json";
    public const string Data = "data";
    public const string Json = "DYNAMODB_JSON";
    public const string Full = "FULL_EXPORT";

#pragma warning disable CA5351 // The format prescribes MD5, which only has to detect damage.
    public static byte[] Checksum(ReadOnlySpan<byte> content) => MD5.HashData(content);

    public static ValueTask<byte[]> ChecksumAsync(Stream content, CancellationToken cancellationToken) =>
        MD5.HashDataAsync(content, cancellationToken);
#pragma warning restore CA5351

    /// <summary>Joins the parts of a key, of which some may be empty.</summary>
    public static string Join(params string?[] parts) => string.Join('/', parts.Where(static part => !string.IsNullOrEmpty(part)));
}

/// <summary>The members of the summary manifest that an import needs.</summary>
/// <param name="ExportType">Older exports have none, and are full.</param>
internal sealed record ExportSummary(long ItemCount, string OutputFormat, string? ExportType = null);

/// <summary>One line of the files manifest.</summary>
/// <param name="Md5Checksum">The MD5 checksum of the compressed file, in Base64.</param>
/// <param name="DataFileS3Key">The key in the bucket that the export was first written to.</param>
internal sealed record ExportFile(long ItemCount, string Md5Checksum, string DataFileS3Key, string? Etag = null);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ExportSummary))]
[JsonSerializable(typeof(ExportFile))]
internal sealed partial class ExportJson : JsonSerializerContext;
