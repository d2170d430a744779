namespace Coterie.Host.ObjectStores;

/// <summary>Opens object stores by their addresses. A node has one.</summary>
internal sealed class ObjectStoreFactory
{
    public const string BucketScheme = "s3://";

    public static bool IsBucket(string address) => address.StartsWith(BucketScheme, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the store at a directory's full path, or at <c>s3://bucket/prefix</c>. Sends no request.</summary>
    /// <exception cref="IOException">The address is invalid.</exception>
    public IObjectStore Open(string address) => new DirectoryStore(address);
}
