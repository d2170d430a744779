namespace Coterie.Backups.Stores;

/// <summary>Tells the address of a bucket from that of a directory.</summary>
internal static class BucketAddress
{
    public const string Scheme = "s3://";

    public static bool IsBucket(string address) => address.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase);
}
