using Coterie.Backups.Stores;

namespace Coterie.Backups.Catalog;

/// <summary>Deletes expired backups, the remains of interrupted backups, and the pooled files that no part refers to.</summary>
/// <remarks>
/// Invariant: no backup reuses a file that a purge deletes, even if the object store applies the delete late. A member's pool is purged
/// only by that member, after it has written one part and before it begins the next, and the files of that part are kept. Any other file is
/// no longer in the node's RocksDB store, so no later part can need it.
/// </remarks>
internal sealed class BackupPurge(BackupCatalog catalog, BackupPins pins)
{
    /// <summary>
    /// How long the objects of a backup without a manifest, or of an unknown node, are kept. Until then they may belong to a backup that is
    /// still running.
    /// </summary>
    public static readonly TimeSpan Grace = TimeSpan.FromDays(1);

    // Caches the keys of the pooled files of each part whose backup has a manifest. Equal keys share one string, to save memory.
    private readonly Dictionary<(string Folder, long Sequence, string Node), string[]> _references = [];

    private IObjectStore Store => catalog.Store;

    /// <param name="latest">The backup that has just ended. It always stays, and its objects tell the store's time.</param>
    /// <param name="retention">Null if no finished backup expires.</param>
    /// <param name="files">The files of this node's part of the latest backup. Null if it has none: then no pool is purged.</param>
    /// <param name="members">The ids of the cluster's members.</param>
    public async Task RunAsync(
        string latest, Retention? retention, string node, IReadOnlyList<PartFile>? files, IEnumerable<string> members,
        CancellationToken cancellationToken)
    {
        if (await catalog.ConflictAsync(cancellationToken) is { } conflict)
        {
            throw new BackupException(conflict);
        }

        var now = (await Store.ListAsync(latest, cancellationToken)).Max(static one => (DateTimeOffset?)one.Modified);
        var folders = await catalog.FoldersAsync(cancellationToken);
        var backups = (await catalog.ListAsync(cancellationToken)).ToList();
        foreach (var folder in folders.Except(backups.Select(static backup => backup.Folder)))
        {
            if (await IsAbandonedAsync(folder, now, cancellationToken))
            {
                await pins.TryDeleteAsync(catalog, folder, cancellationToken);
            }
        }

        foreach (var backup in retention?.Expired(backups).Where(backup => backup.Name != latest).ToList() ?? [])
        {
            if ((backup.Origin != ManifestOrigin.Unfinished || await IsAbandonedAsync(backup.Folder, now, cancellationToken))
                && await pins.TryDeleteAsync(catalog, backup.Folder, cancellationToken))
            {
                backups.Remove(backup);
            }
        }

        // Delete the failed backups of CreateBackup. DynamoDB's API does not show them, so no client can delete them. A backup whose
        // manifest is damaged may be complete, and is kept.
        foreach (var backup in backups.FindAll(IsFailedTableBackup))
        {
            var isDamaged = backup.Origin != ManifestOrigin.Stored
                && (await Store.ListAsync(backup.Folder, cancellationToken)).Any(one => one.Key == BackupLayout.Manifest(backup.Folder));
            if (!isDamaged && backup.Name != latest && await IsAbandonedAsync(backup.Folder, now, cancellationToken)
                && await pins.TryDeleteAsync(catalog, backup.Folder, cancellationToken))
            {
                backups.Remove(backup);
            }
        }

        await DeleteOrphanedMarksAsync(cancellationToken);
        if (files is not null && Store is not ILocalStore)
        {
            var listed = backups.Select(static backup => (backup.Folder, backup.Sequence)).ToHashSet();
            var deleted = _references.Keys.Where(part => !listed.Contains((part.Folder, part.Sequence))).ToList();
            deleted.ForEach(part => _references.Remove(part));
            var pool = await Store.ListAsync(BackupLayout.Pool(node), cancellationToken);
            await PurgePoolAsync(node, pool, [.. files.Select(file => BackupLayout.Pooled(node, file))], backups, cancellationToken);
            await PurgeFormerMembersAsync(members.Append(node), backups, now, cancellationToken);
        }
    }

    private static bool IsFailedTableBackup(BackupManifest backup) =>
        backup is { Kind: BackupKind.Table, WasComplete: false } && backup.Folder == backup.Name;

    private static bool AreOld(IEnumerable<StoredObject> objects, DateTimeOffset? now) => objects.All(one => now - one.Modified > Grace);

    /// <summary>
    /// Whether a folder holds the remains of a backup (files of a node's store, or markers), all of which are older than
    /// <see cref="Grace"/>.
    /// </summary>
    private async Task<bool> IsAbandonedAsync(string folder, DateTimeOffset? now, CancellationToken cancellationToken)
    {
        var objects = new List<StoredObject>();
        foreach (var name in await Store.ListFoldersAsync(folder, cancellationToken))
        {
            if (BackupLayout.PartName.IsMatch(name) || $"{folder}/{name}" == BackupLayout.Locks(folder))
            {
                objects.AddRange(await Store.ListAsync($"{folder}/{name}", cancellationToken));
            }
        }

        return objects.Exists(static one => BackupLayout.Distinctive.IsMatch(one.Key)) && AreOld(objects, now);
    }

    /// <summary>
    /// Deletes the "unusable" marks of backups that no longer exist. A deletion that was interrupted can leave its backup's mark behind.
    /// </summary>
    private async Task DeleteOrphanedMarksAsync(CancellationToken cancellationToken)
    {
        if (await Store.ListAsync(BackupLayout.Unusable, cancellationToken) is { Count: > 0 } marks)
        {
            var folders = await catalog.FoldersAsync(cancellationToken);
            var orphans = marks.Select(static mark => mark.Key).Where(mark => !folders.Contains(BackupLayout.FolderOfMark(mark)));
            await Store.DeleteAsync([.. orphans], cancellationToken);
        }
    }

    private async Task PurgeFormerMembersAsync(
        IEnumerable<string> members, List<BackupManifest> backups, DateTimeOffset? now, CancellationToken cancellationToken)
    {
        foreach (var former in (await Store.ListFoldersAsync(BackupLayout.Pools, cancellationToken)).Except(members))
        {
            // Recent files may be those of a new member that this node does not know yet.
            if (await Store.ListAsync(BackupLayout.Pool(former), cancellationToken) is { Count: > 0 } pool && AreOld(pool, now))
            {
                await Store.AbortUploadsAsync(BackupLayout.Pool(former), cancellationToken);
                await PurgePoolAsync(former, pool, [], backups, cancellationToken);
            }
        }
    }

    private async Task PurgePoolAsync(
        string node, IReadOnlyList<StoredObject> pool, HashSet<string> current, List<BackupManifest> backups,
        CancellationToken cancellationToken)
    {
        var needed = new HashSet<string>(StringComparer.Ordinal);

        // Visit the oldest backup first, so that a new part's keys can share the strings that are cached already.
        foreach (var backup in backups.Where(backup => backup.Parts.Contains(node)).Reverse())
        {
            if (!_references.TryGetValue((backup.Folder, backup.Sequence, node), out var keys))
            {
                var part = await catalog.TryReadDescriptionAsync(BackupLayout.Part(backup.Folder, node), cancellationToken);
                var tableFiles = (part?.Files ?? []).Where(static file => file.Id is not null);
                keys = [.. tableFiles.Select(file => Shared(BackupLayout.Pooled(node, file)))];
                if (part is not null && backup.Origin == ManifestOrigin.Stored)
                {
                    _references[(backup.Folder, backup.Sequence, node)] = keys;
                }
            }

            needed.UnionWith(keys);
        }

        needed.UnionWith(current);
        await Store.DeleteAsync([.. pool.Select(static one => one.Key).Where(IsUnused)], cancellationToken);

        string Shared(string key) => needed.TryGetValue(key, out var known) ? known : key;

        bool IsUnused(string key) => key.EndsWith(BackupLayout.Damaged, StringComparison.Ordinal)
            ? IsUnused(key[..^BackupLayout.Damaged.Length])
            : BackupLayout.PooledObject.IsMatch(key) && !needed.Contains(key);
    }
}
