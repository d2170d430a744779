using System.Globalization;
using Coterie.Backups.Stores;

namespace Coterie.Backups.Catalog;

/// <summary>The backups at an address that the operator gave: one backup, or a store of several.</summary>
/// <param name="Backups">Newest first.</param>
/// <param name="IsNamed">Whether the address is that of one backup.</param>
internal sealed record BackupSource(BackupCatalog Catalog, IReadOnlyList<BackupManifest> Backups, bool IsNamed)
{
    /// <exception cref="IOException">The address is invalid, or the store failed.</exception>
    public static async Task<BackupSource> OpenAsync(Func<string, IObjectStore> open, string address, CancellationToken cancellationToken)
    {
        var store = open(address);
        if (Split(store) is ({ } parent, { Length: > 0 } folder)
            && new BackupCatalog(open(parent)) is var above && await above.FindAsync(folder, cancellationToken) is { } backup)
        {
            return new BackupSource(above, [backup], IsNamed: true);
        }

        var catalog = new BackupCatalog(store);
        return new BackupSource(catalog, await catalog.ListAsync(cancellationToken), IsNamed: false);
    }

    public static string Describe(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Chooses the backup with the name if there is one, or else the last complete backup.</summary>
    /// <param name="at">If given, the backup must be complete and have ended before this time.</param>
    /// <exception cref="BackupException">There is no such backup.</exception>
    public BackupManifest Choose(string? name = null, DateTimeOffset? at = null)
    {
        var candidates = Backups.Where(backup => name is null || backup.Name == name).ToList();
        if (at is { } time)
        {
            return candidates.Find(backup => backup.Complete && backup.Ended < time) ?? throw new BackupException(
                IsNamed
                    ? $"{Backups[0].Name} is incomplete or ended after {Describe(time)}: with --at, give the address without a name"
                    : $"no complete backup in {Catalog.Store.Address} ended before {Describe(time)}: coterie backup --list shows them");
        }

        // A manual backup in a directory is never skipped: its other parts may only have to be copied from their machines.
        return candidates.Find(backup => backup.Complete || (backup.Kind == BackupKind.Manual && Catalog.Store is ILocalStore))
            ?? candidates.FirstOrDefault()
            ?? throw new BackupException($"there is no backup {(name is null ? "" : name + " ")}in {Catalog.Store.Address}");
    }

    private static (string? Parent, string Folder) Split(IObjectStore store)
    {
        if (store is ILocalStore)
        {
            var path = Path.GetFullPath(store.Address);
            return (Directory.Exists(path) ? Path.GetDirectoryName(path) : null, Path.GetFileName(path));
        }

        var slash = store.Address.LastIndexOf('/');
        return (slash < BucketAddress.Scheme.Length ? null : store.Address[..slash], store.Address[(slash + 1)..]);
    }
}
