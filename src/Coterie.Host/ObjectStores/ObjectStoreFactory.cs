using Coterie.Backups.Stores;

namespace Coterie.Host.ObjectStores;

/// <summary>
/// Opens object stores by their addresses. A node has one factory, so that its buckets share connections and one upload rate.
/// </summary>
internal sealed class ObjectStoreFactory(S3Options options)
{
    private IBuckets? _buckets;

    /// <summary>Returns the store at a directory's full path, or at <c>s3://bucket/prefix</c>. Sends no request.</summary>
    /// <exception cref="IOException">The address is invalid. The message does not quote a URL, which may contain a secret.</exception>
    public IObjectStore Open(string address)
    {
        if (BucketAddress.IsBucket(address))
        {
            var parsed = S3Address.Parse(address);
            return LazyInitializer.EnsureInitialized(ref _buckets, LoadBuckets).Open(parsed);
        }

        return address.Contains("://", StringComparison.Ordinal) && !Path.IsPathFullyQualified(address)
            ? throw new IOException("an address is a directory's full path or s3://bucket/prefix; the node's S3:Endpoint names the server")
            : new DirectoryStore(address);
    }

    private IBuckets LoadBuckets() => Type.GetType("Coterie.S3.S3Buckets, Coterie.S3") is { } type
        ? (IBuckets)Activator.CreateInstance(type, options)!
        : throw new IOException("a program that hosts nodes must reference the package Coterie.S3 to use buckets");
}
