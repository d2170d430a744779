namespace Coterie.Backups.Stores;

/// <summary>An object store in a directory of this machine. Its files can be linked, and read in place.</summary>
internal interface ILocalStore : IObjectStore
{
    /// <exception cref="IOException">The key leads out of the directory.</exception>
    string PathOf(string key);

    /// <summary>Creates an object as a hard link to a file. It is durable after the next write to its folder.</summary>
    /// <returns>False if the file cannot be linked, as from another file system.</returns>
    Task<bool> TryLinkAsync(string key, string file, CancellationToken cancellationToken);
}
