using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;

namespace Coterie.Backups.Writing;

/// <summary>The table files of one node in a bucket. Each is stored once, under its id and checksum, and parts refer to it.</summary>
/// <remarks>A file is reused if the bucket lists it with its length. So the files of an interrupted backup count too.</remarks>
internal sealed class FilePool(IObjectStore store, string node, IReadOnlyList<StoredObject> objects) : ITableFiles
{
    private readonly Dictionary<string, long> _lengths = objects.ToDictionary(static one => one.Key, static one => one.Length);

    private readonly ILookup<string, string> _checksums = objects
        .Select(static one => BackupLayout.PooledObject.Match(one.Key).Groups)
        .ToLookup(static name => name["id"].Value, static name => name["sha256"].Value);

    public static async Task<FilePool> OpenAsync(IObjectStore store, string node, CancellationToken cancellationToken)
    {
        await store.AbortUploadsAsync(BackupLayout.Pool(node), cancellationToken);
        return new FilePool(store, node, await store.ListAsync(BackupLayout.Pool(node), cancellationToken));
    }

    public string? ChecksumOf(string id) => _checksums[id].FirstOrDefault();

    public Task<bool> TryReuseAsync(PartFile file, string source, CancellationToken cancellationToken)
    {
        var key = BackupLayout.Pooled(node, file);
        return Task.FromResult(_lengths.GetValueOrDefault(key) == file.Length && !_lengths.ContainsKey(key + BackupLayout.Damaged));
    }

    /// <summary>Uploads a file. If it replaces a damaged object, that also mends the earlier backups that refer to it.</summary>
    public async Task AddAsync(PartFile file, Stream content, Action<long> sent, CancellationToken cancellationToken)
    {
        var key = BackupLayout.Pooled(node, file);
        await store.PutAsync(key, content, sent, cancellationToken);
        if (_lengths.ContainsKey(key + BackupLayout.Damaged))
        {
            await store.DeleteAsync([key + BackupLayout.Damaged], cancellationToken);
        }
    }
}
