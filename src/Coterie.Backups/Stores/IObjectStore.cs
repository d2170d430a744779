namespace Coterie.Backups.Stores;

/// <summary>A directory, or a prefix in a bucket. Keys are relative to it, and '/' separates their segments.</summary>
/// <remarks>
/// An object appears whole or not at all, and is durable and listed once its write returns. Methods may be called concurrently. They
/// retry what is transient, and then throw an <see cref="IOException"/> whose message is meant for the operator. A write or a delete
/// that has failed may still take effect later.
/// </remarks>
internal interface IObjectStore
{
    /// <summary>The full path, or <c>s3://bucket/prefix</c>.</summary>
    string Address { get; }

    /// <summary>Creates or replaces an object.</summary>
    /// <param name="content">A seekable stream at its start. It stays open.</param>
    /// <param name="sent">Called with the size of each piece that was written.</param>
    Task PutAsync(string key, Stream content, Action<long>? sent, CancellationToken cancellationToken);

    /// <summary>Creates a small object unless the key exists.</summary>
    /// <returns>False if the key exists, also if a retried attempt of this call has created it.</returns>
    Task<bool> TryCreateAsync(string key, byte[] content, CancellationToken cancellationToken);

    /// <returns>The content, to be read forward and asynchronously; null if the object is absent. Its length is 0 if unknown.</returns>
    Task<Stream?> OpenAsync(string key, CancellationToken cancellationToken);

    /// <summary>Lists the objects at any depth below a folder, in no particular order.</summary>
    /// <param name="folder">A key prefix without its final '/', or empty for the whole store.</param>
    Task<IReadOnlyList<StoredObject>> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Lists the names of the folders directly below a folder. Some stores also list empty ones.</summary>
    Task<IReadOnlyList<string>> ListFoldersAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Deletes any number of objects. Keys that do not exist are ignored.</summary>
    Task DeleteAsync(IReadOnlyCollection<string> keys, CancellationToken cancellationToken);

    /// <summary>Aborts the incomplete writes below a folder, which frees their space. Writes that still run there fail.</summary>
    Task AbortUploadsAsync(string folder, CancellationToken cancellationToken);
}

/// <param name="Modified">When the object was written, by the store's clock.</param>
internal sealed record StoredObject(string Key, long Length, DateTimeOffset Modified);
