using System.Text;
using Coterie.Backups.Stores;

namespace Coterie.Host.ObjectStores;

/// <summary>A bucket and a prefix. Addresses come from commands and clients, so nothing in one may select a server.</summary>
/// <param name="Prefix">Empty, or ends with '/'.</param>
internal sealed record S3Address(string Bucket, string Prefix)
{
    private const int KeyBytesMax = 1024;

    /// <summary>The suffixes of bucket names that are refused, because the AWS SDK would send their requests to another host.</summary>
    private static readonly string[] RoutedSuffixes = ["--x-s3", "--xa-s3", "--op-s3", "--ol-s3", ".mrap"];

    /// <exception cref="IOException">The address is invalid. The message does not quote it, since it may contain a secret.</exception>
    public static S3Address Parse(string address)
    {
        var parts = address[BucketAddress.Scheme.Length..].TrimEnd('/').Split('/', 2);
        if (address.AsSpan().ContainsAny("@?#") || parts[0].Contains(':', StringComparison.Ordinal))
        {
            throw new IOException(
                "a bucket's address is s3://bucket/prefix, without keys, a port, a query or an ARN; "
                + "the node's configuration and environment give the server and the credentials");
        }

        if (!IsBucketName(parts[0]))
        {
            throw new IOException(
                "the address must name a general purpose bucket: 3 to 63 lower-case letters, digits, dots and hyphens, "
                + "as in s3://my-bucket/prefix");
        }

        return parts.Length == 1 ? new S3Address(parts[0], "")
            : IsPath(parts[1]) ? new S3Address(parts[0], parts[1] + "/")
            : throw new IOException("the address's prefix is too long, or has a control character, '\\', '//' or a segment '.' or '..'");
    }

    /// <summary>Returns the key in the bucket of a key that is relative to the prefix.</summary>
    /// <exception cref="IOException">The key leads out of the prefix.</exception>
    public string KeyOf(string key) => IsPath(Prefix + key) ? Prefix + key : throw new IOException($"{key} is not a path within {this}");

    public string PrefixOf(string folder) => folder.Length == 0 ? Prefix : KeyOf(folder) + "/";

    public override string ToString() => $"{BucketAddress.Scheme}{Bucket}/{Prefix}".TrimEnd('/');

    private static bool IsBucketName(string name) =>
        name.Length is >= 3 and <= 63
        && name.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '.' or '-')
        && name.Split('.').All(static label => label.Length > 0 && label[0] != '-' && label[^1] != '-')
        && !RoutedSuffixes.Any(suffix => name.EndsWith(suffix, StringComparison.Ordinal));

    private static bool IsPath(string path) =>
        Encoding.UTF8.GetByteCount(path) <= KeyBytesMax
        && !path.Any(static c => char.IsControl(c) || c == '\\')
        && !path.Split('/').Any(static segment => segment is "" or "." or "..");
}
