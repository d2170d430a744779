using System.Reflection;
using System.Runtime.CompilerServices;

namespace Coterie.Host.ObjectStores;

/// <summary>Opens object stores by their addresses. A node has one, so its buckets share connections and one upload rate.</summary>
internal sealed class ObjectStoreFactory(S3Options options)
{
    public const string BucketScheme = "s3://";

    private S3Connection? _connection;

    public static bool IsBucket(string address) => address.StartsWith(BucketScheme, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the store at a directory's full path, or at <c>s3://bucket/prefix</c>. Sends no request.</summary>
    /// <exception cref="IOException">The address is invalid. The message does not quote a URL, which may contain a secret.</exception>
    public IObjectStore Open(string address)
    {
        if (IsBucket(address))
        {
            var parsed = S3Address.Parse(address);
            RequireSdk();
            return OpenBucket(parsed);
        }

        return address.Contains("://", StringComparison.Ordinal) && !Path.IsPathFullyQualified(address)
            ? throw new IOException("an address is a directory's full path or s3://bucket/prefix; the node's S3:Endpoint names the server")
            : new DirectoryStore(address);
    }

    /// <summary>The libraries' packages do not depend on the SDK, because an application may use another major version of it.</summary>
    private static void RequireSdk()
    {
        try
        {
            Assembly.Load("AWSSDK.S3, Version=4.0.0.0");
        }
        catch (IOException missing)
        {
            throw new IOException("a program that hosts nodes must reference version 4 of the package AWSSDK.S3 to use buckets", missing);
        }
    }

    /// <summary>Not inlined, so that only a node that opens a bucket loads the SDK.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private S3Store OpenBucket(S3Address address) =>
        new(LazyInitializer.EnsureInitialized(ref _connection, () => new S3Connection(options)), address);
}
