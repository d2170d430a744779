using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;

namespace Coterie.Backups.Writing;

/// <summary>
/// The table files of a part in a directory: hard links to the node's own files, or to those of its previous part. So each backup's
/// folder is whole by itself, and can be moved, archived or deleted.
/// </summary>
internal sealed class LinkedFiles(ILocalStore store, string node, string part, string? previous, IEnumerable<PartFile> previousFiles)
    : ITableFiles
{
    private readonly ILookup<string?, string> _checksums = previousFiles.ToLookup(static file => file.Id, static file => file.Sha256);

    /// <summary>Finds the node's previous part, and removes the parts that it has left unfinished.</summary>
    public static async Task<LinkedFiles> OpenAsync(
        BackupCatalog catalog, ILocalStore store, string backup, string node, CancellationToken cancellationToken)
    {
        foreach (var folder in await catalog.FoldersAsync(cancellationToken))
        {
            foreach (var name in (string[])[node, $".{node}.coming", $".{node}.going"])
            {
                var part = BackupLayout.Part(folder, name);
                if (Directory.Exists(store.PathOf(part)) && (name != node || !File.Exists(store.PathOf(BackupLayout.Description(part)))))
                {
                    await catalog.DeletePartAsync(part, cancellationToken);
                }
            }
        }

        // A part that was too late for its backup's manifest counts too. Otherwise a slow node would start from nothing every time.
        foreach (var earlier in await catalog.ListAsync(cancellationToken))
        {
            var previous = BackupLayout.Part(earlier.Folder, node);
            if (await catalog.TryReadDescriptionAsync(previous, cancellationToken) is { } description)
            {
                return new LinkedFiles(store, node, BackupLayout.Part(backup, node), previous, description.Files ?? []);
            }
        }

        return new LinkedFiles(store, node, BackupLayout.Part(backup, node), previous: null, []);
    }

    public string? ChecksumOf(string id) => _checksums[id].FirstOrDefault();

    public async Task<bool> TryReuseAsync(PartFile file, string source, CancellationToken cancellationToken)
    {
        if (await store.TryLinkAsync(KeyIn(part, file), source, cancellationToken))
        {
            return true;
        }

        return previous is not null
            && new FileInfo(store.PathOf(KeyIn(previous, file))) is { Exists: true } earlier
            && IdOf(earlier) == file.Id
            && !File.Exists(store.PathOf(DamageMarkOf(file)))
            && await store.TryLinkAsync(KeyIn(part, file), earlier.FullName, cancellationToken);
    }

    public async Task AddAsync(PartFile file, Stream content, Action<long> sent, CancellationToken cancellationToken)
    {
        await store.PutAsync(KeyIn(part, file), content, sent, cancellationToken);
        if (File.Exists(store.PathOf(DamageMarkOf(file))))
        {
            await store.DeleteAsync([DamageMarkOf(file)], cancellationToken);
        }
    }

    private static string IdOf(FileInfo file)
    {
        using var content = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return PartUpload.IdOf(file.Name, content);
    }

    private string DamageMarkOf(PartFile file) => BackupLayout.Pooled(node, file) + BackupLayout.Damaged;

    private static string KeyIn(string folder, PartFile file) => $"{BackupLayout.Store(folder)}/{file.Name}";
}
