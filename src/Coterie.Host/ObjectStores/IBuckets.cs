using Coterie.Backups.Stores;

namespace Coterie.Host.ObjectStores;

/// <summary>Opens stores in buckets. Coterie.S3 implements it, and is loaded by name when a node first needs it.</summary>
/// <remarks>
/// This assembly must not refer to the AWS SDK. As a dependency, it would conflict with another major version in an application.
/// As an optional reference, it would break applications that list the types of all loaded assemblies.
/// </remarks>
internal interface IBuckets
{
    IObjectStore Open(S3Address address);
}
