using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json;
using Coterie.Backups.Stores;
using Coterie.Model.Threading;

namespace Coterie.Backups.Catalog;

/// <summary>The backups in one object store. All methods throw an <see cref="IOException"/> if the store fails.</summary>
/// <remarks>The names of scheduled backups are never reused, so listings cache their manifests and read each only once.</remarks>
internal sealed class BackupCatalog(IObjectStore store)
{
    private const int ReadsAtOnce = 8;

    /// <summary>
    /// The size limit for a manifest: several times that of the largest cluster. A larger object belongs to another program.
    /// </summary>
    private const int ManifestBytesMax = 1024 * 1024;

    private volatile Dictionary<string, BackupManifest> _scheduled = [];

    public IObjectStore Store => store;

    public string Taken(string name) => $"backup {name} already exists in {store.Address}";

    /// <summary>Checks that no other cluster owns the store.</summary>
    /// <param name="claims">True to make this cluster the owner if there is none.</param>
    /// <exception cref="BackupException">Another cluster owns it.</exception>
    public async Task CheckOwnerAsync(string cluster, bool claims, CancellationToken cancellationToken)
    {
        var owner = await store.ReadAsync(BackupLayout.Owner, cancellationToken);
        if (owner is null && claims && !await store.TryCreateAsync(BackupLayout.Owner, Encoding.UTF8.GetBytes(cluster), cancellationToken))
        {
            owner = await store.ReadAsync(BackupLayout.Owner, cancellationToken) ?? [];
        }

        if (owner is not null && Encoding.UTF8.GetString(owner).Trim() != cluster)
        {
            throw new BackupException(
                $"{store.Address} holds the backups of another cluster: this one can restore them, but needs another address for its own");
        }
    }

    /// <summary>Checks whether two clusters with the same identity have written to this store.</summary>
    /// <returns>A message for the operator if they have; otherwise null.</returns>
    public async Task<string?> ConflictAsync(CancellationToken cancellationToken) =>
        await store.ReadAsync(BackupLayout.Conflict, cancellationToken) is { } first
            ? $"a cluster and a clone of its disks have both written to {store.Address}, so backups from about "
                + $"{Encoding.UTF8.GetString(first)} on may be the clone's, and none expires. Give the clone another Backup:To, "
                + $"restart the original's nodes, and delete the object {BackupLayout.Conflict}"
            : null;

    /// <summary>Lists the folders that may be backups.</summary>
    public async Task<List<string>> FoldersAsync(CancellationToken cancellationToken) =>
        [.. (await store.ListFoldersAsync("", cancellationToken)).Where(static name => !name.StartsWith('.'))];

    /// <summary>Lists the backups that have a manifest or a finished part, newest first.</summary>
    public async Task<IReadOnlyList<BackupManifest>> ListAsync(CancellationToken cancellationToken)
    {
        var listed = new ConcurrentQueue<BackupManifest>();
        await Tasks.ForEachAsync(await FoldersAsync(cancellationToken), ReadsAtOnce, AddAsync, cancellationToken);
        var found = listed.ToList();
        _scheduled = found.Where(static one => one is { Kind: BackupKind.Scheduled, Origin: ManifestOrigin.Stored })
            .ToDictionary(static one => one.Folder, StringComparer.Ordinal);
        found = await JudgedAsync(found, cancellationToken);
        return [.. found.OrderByDescending(static one => one.Sequence).ThenByDescending(static one => one.Folder, StringComparer.Ordinal)];

        async Task AddAsync(string folder, CancellationToken token)
        {
            if ((_scheduled.GetValueOrDefault(folder) ?? await ReadAsync(folder, token)) is { } backup)
            {
                listed.Enqueue(backup);
            }
        }
    }

    /// <returns>Null if the folder has neither a manifest nor a readable part.</returns>
    public async Task<BackupManifest?> FindAsync(string folder, CancellationToken cancellationToken) =>
        await ReadAsync(folder, cancellationToken) is { } backup ? (await JudgedAsync([backup], cancellationToken))[0] : null;

    /// <summary>
    /// Sets or clears the mark that says that a backup is no longer complete. Listings, retention and restores all use that mark.
    /// </summary>
    public async Task SetUnusableAsync(BackupManifest backup, bool isUnusable, CancellationToken cancellationToken)
    {
        var mark = BackupLayout.UnusableMark(backup);
        if (isUnusable)
        {
            await store.WriteAsync(mark, [], cancellationToken);
        }
        else if (await store.ReadAsync(mark, cancellationToken) is not null)
        {
            await store.DeleteAsync([mark], cancellationToken);
        }
    }

    /// <summary>Writes the manifest. Every node calls this, because each may write to a directory on its own machine.</summary>
    /// <exception cref="BackupException">Another backup has taken the name.</exception>
    public async Task CommitAsync(BackupManifest manifest, CancellationToken cancellationToken)
    {
        var key = BackupLayout.Manifest(manifest.Name);
        var content = CheckedJson.Encode(manifest, PartJson.Default.BackupManifest);
        if (!await store.TryCreateAsync(key, content, cancellationToken)
            && !(await store.ReadAsync(key, cancellationToken) ?? []).SequenceEqual(content))
        {
            throw new BackupException(Taken(manifest.Name));
        }
    }

    /// <summary>Reads a backup's parts. Those that finished too late for its manifest are left out.</summary>
    /// <exception cref="BackupException">No part can be read, or one was written by a later version.</exception>
    public Task<IReadOnlyList<BackupPart>> ReadPartsAsync(string folder, CancellationToken cancellationToken) =>
        ReadPartsAsync(folder, static _ => { }, cancellationToken);

    /// <param name="damaged">Called with the problem of each part that is missing or damaged.</param>
    public async Task<IReadOnlyList<BackupPart>> ReadPartsAsync(string folder, Action<string> damaged, CancellationToken cancellationToken)
    {
        var manifest = await ReadManifestAsync(folder, cancellationToken);
        var parts = new List<BackupPart>();
        var problem = $"there is no backup in {store.Address}/{folder}";
        foreach (var name in await PartFoldersAsync(folder, cancellationToken))
        {
            try
            {
                if (await BackupPart.ReadAsync(store, name, cancellationToken) is { } part
                    && manifest?.Parts.Contains(part.Description.Node) != false)
                {
                    parts.Add(manifest?.Owns(part.Description) != false
                        ? part with { Manifest = manifest }
                        : throw new DamagedBackupException(
                            $"{store.Address}/{name} is a part of another backup: {part.Description.Backup}"));
                }
            }
            catch (DamagedBackupException damage)
            {
                problem = damage.Message;
                damaged(problem);
            }
        }

        foreach (var node in manifest?.Parts.Except(parts.Select(static part => part.Description.Node)) ?? [])
        {
            damaged($"the part {store.Address}/{BackupLayout.Part(folder, node)} cannot be read from this node");
        }

        if (parts.Select(static part => part.Description.Backup).Distinct().ToList() is [_, _, ..] names)
        {
            throw new BackupException($"{store.Address}/{folder} has parts of different backups: {string.Join(", ", names)}");
        }

        return parts.Count > 0 ? parts : throw new BackupException(problem);
    }

    /// <returns>The first part that can be read, or null.</returns>
    public async Task<BackupPart?> TryReadAnyPartAsync(string folder, CancellationToken cancellationToken)
    {
        var manifest = _scheduled.GetValueOrDefault(folder) ?? await ReadManifestAsync(folder, cancellationToken);
        foreach (var node in manifest?.Parts ?? [])
        {
            try
            {
                if (await BackupPart.ReadAsync(store, BackupLayout.Part(folder, node), cancellationToken) is { } part)
                {
                    return part;
                }
            }
            catch (BackupException)
            {
                // The next part may be intact.
            }
        }

        return null;
    }

    /// <returns>Null if the description is missing or damaged.</returns>
    public async Task<PartDescription?> TryReadDescriptionAsync(string part, CancellationToken cancellationToken)
    {
        try
        {
            return await BackupPart.ReadDescriptionAsync(store, part, cancellationToken);
        }
        catch (DamagedBackupException)
        {
            return null;
        }
    }

    /// <summary>Deletes a part's own objects, its description first.</summary>
    public async Task DeletePartAsync(string part, CancellationToken cancellationToken)
    {
        await store.AbortUploadsAsync(part, cancellationToken);
        var keys = (await store.ListAsync(part, cancellationToken)).Select(static one => one.Key);
        var own = keys.Where(static key => BackupLayout.PartObject.IsMatch(key));
        foreach (var batch in own.GroupBy(key => key != BackupLayout.Description(part)).OrderBy(static batch => batch.Key))
        {
            await store.DeleteAsync([.. batch], cancellationToken);
        }
    }

    private async Task<BackupManifest?> ReadAsync(string folder, CancellationToken cancellationToken) =>
        await ReadManifestAsync(folder, cancellationToken) ?? await DeriveManifestAsync(folder, cancellationToken);

    private async Task<List<BackupManifest>> JudgedAsync(List<BackupManifest> backups, CancellationToken cancellationToken)
    {
        var marks = (await store.ListAsync(BackupLayout.Unusable, cancellationToken)).Select(static one => one.Key).ToHashSet();
        return backups.ConvertAll(backup => backup.Complete && marks.Contains(BackupLayout.UnusableMark(backup))
            ? backup with { Complete = false, IsUnusable = true }
            : backup);
    }

    private static bool IsDenied(Exception exception) => exception.InnerException is UnauthorizedAccessException;

    /// <summary>
    /// Lists the folders that may hold a backup's parts. In a directory any name is accepted, because a part that was copied from another
    /// machine may have been renamed.
    /// </summary>
    private async Task<IEnumerable<string>> PartFoldersAsync(string folder, CancellationToken cancellationToken) =>
        (await store.ListFoldersAsync(folder, cancellationToken))
        .Where(name => !name.StartsWith('.') && (store is ILocalStore || BackupLayout.PartName.IsMatch(name)))
        .Order(StringComparer.Ordinal)
        .Select(name => BackupLayout.Part(folder, name));

    private async Task<BackupManifest?> ReadManifestAsync(string folder, CancellationToken cancellationToken)
    {
        try
        {
            return await store.ReadAsync(BackupLayout.Manifest(folder), ManifestBytesMax, cancellationToken) is { } content
                && CheckedJson.IsIntact(content)
                && JsonSerializer.Deserialize(content, PartJson.Default.BackupManifest) is { } manifest
                ? manifest with { Folder = folder }
                : null;
        }
        catch (Exception failure) when (failure is JsonException or DamagedBackupException || (store is ILocalStore && IsDenied(failure)))
        {
            // Treat the manifest as absent. It may be another program's file. If it is a damaged manifest, the parts have their own
            // descriptions, and the backup can still be restored by its name.
            return null;
        }
    }

    private async Task<BackupManifest?> DeriveManifestAsync(string folder, CancellationToken cancellationToken)
    {
        var parts = new List<PartDescription>();
        foreach (var name in await PartFoldersAsync(folder, cancellationToken))
        {
            if (await TryReadDescriptionAsync(name, cancellationToken) is { } part)
            {
                parts.Add(part);
            }
        }

        if (parts.MinBy(static part => part.Taken) is not { } first)
        {
            return null;
        }

        var isOlder = parts.Exists(static part => part.FormatLevel < BackupManifest.Since.Number);
        var isScheduled = !isOlder && first.Backup.StartsWith(BackupManifest.ScheduledPrefix, StringComparison.Ordinal);
        var isTable = !isOlder && BackupLayout.TableBackupName.IsMatch(first.Backup);
        return new BackupManifest(
            first.Backup,
            string.Join(' ', parts.Select(static part => part.Cluster).Distinct()),
            isScheduled ? BackupKind.Scheduled : isTable ? BackupKind.Table : BackupKind.Manual,
            first.Taken.ToUnixTimeMilliseconds(),
            first.Taken,
            parts.Max(static part => part.Taken),
            Complete: isOlder && await CoversAllAsync(folder, cancellationToken),
            [.. parts.Select(static part => part.Node)],
            parts.Sum(static part => part.Files?.Sum(static file => file.Length) ?? 0),
            ReadOnlyDictionary<string, string>.Empty)
        {
            Folder = folder,
            Origin = isOlder ? ManifestOrigin.OlderFormat : ManifestOrigin.Unfinished,
        };
    }

    private async Task<bool> CoversAllAsync(string folder, CancellationToken cancellationToken)
    {
        try
        {
            return BackupCoverage.IsComplete(await ReadPartsAsync(folder, cancellationToken));
        }
        catch (BackupException)
        {
            return false;
        }
    }
}
