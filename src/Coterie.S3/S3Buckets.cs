using System.Collections.Concurrent;
using Coterie.Backups.Stores;
using Coterie.Host.ObjectStores;

namespace Coterie.S3;

/// <summary>A node's access to S3. Each bucket has its own connection, because it may be in another region.</summary>
internal sealed class S3Buckets(S3Options options) : IBuckets
{
    private const int RememberedMax = 64;

    private readonly S3Http _http = new(options);
    private readonly ConcurrentDictionary<string, S3Connection> _connections = new(StringComparer.Ordinal);

    public IObjectStore Open(S3Address address)
    {
        if (_connections.Count > RememberedMax)
        {
            _connections.Clear();
        }

        return new S3Store(_connections.GetOrAdd(address.Bucket, _ => new S3Connection(options, _http)), address);
    }
}
