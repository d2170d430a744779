using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Backups.Catalog;

/// <summary>JSON objects whose last member, <c>sha256</c>, is the checksum of the bytes before it.</summary>
internal static class CheckedJson
{
    private static readonly int EndBytes = EndOf([]).Length;

    public static string ChecksumOf(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(SHA256.HashData(content));

    public static byte[] Encode<T>(T value, JsonTypeInfo<T> type)
    {
        var members = JsonSerializer.SerializeToUtf8Bytes(value, type).AsSpan(..^1);
        return [.. members, .. EndOf(members)];
    }

    public static bool IsIntact(ReadOnlySpan<byte> content) => content.Length > EndBytes && content.EndsWith(EndOf(content[..^EndBytes]));

    private static byte[] EndOf(ReadOnlySpan<byte> members) => Encoding.UTF8.GetBytes($",\"sha256\":\"{ChecksumOf(members)}\"}}");
}
