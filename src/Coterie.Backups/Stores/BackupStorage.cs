using Coterie.Model.Metadata.Access;

namespace Coterie.Backups.Stores;

/// <summary>The object stores and the local disk that backups use. The simulator replaces both.</summary>
public sealed record BackupStorage
{
    /// <param name="openStore">Returns the store at an address, or throws an <see cref="IOException"/> if that is invalid.</param>
    internal BackupStorage(Func<string, IObjectStore> openStore, IBackupDisk disk) => (OpenStore, Disk) = (openStore, disk);

    internal Func<string, IObjectStore> OpenStore { get; }

    internal IBackupDisk Disk { get; }

    /// <summary>Whether the node's key file can decrypt an access key. Null if the node has no such file.</summary>
    internal Func<AccessKey, bool>? CanDecrypt { get; init; }
}
