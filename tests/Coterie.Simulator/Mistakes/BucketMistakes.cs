using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes in what a node writes to a bucket and deletes from it.</summary>
internal static class BucketMistakes
{
    /// <summary>A reader does not pin the backup that it reads.</summary>
    public static IObjectStore NothingIsPinned(IObjectStore own) => new Wrapped(own) { WritesPins = false };

    /// <summary>A purge deletes a part's table files with the part, although later backups share them.</summary>
    public static IObjectStore SharedFilesArePurged(IObjectStore own) => new Wrapped(own) { KeepsSharedFiles = false };

    /// <summary>A backup that is being deleted or was found damaged gets no mark.</summary>
    public static IObjectStore NothingIsMarkedUnusable(IObjectStore own) => new Wrapped(own) { WritesMarks = false };

    private sealed class Wrapped(IObjectStore own) : IObjectStore
    {
        public bool WritesPins { get; init; } = true;

        public bool WritesMarks { get; init; } = true;

        public bool KeepsSharedFiles { get; init; } = true;

        public string Address => own.Address;

        public Task PutAsync(string key, Stream content, Action<long>? sent, CancellationToken cancellationToken) =>
            (!WritesPins && key.Contains("/reading-", StringComparison.Ordinal))
            || (!WritesMarks && key.StartsWith(BackupLayout.Unusable, StringComparison.Ordinal))
                ? Task.CompletedTask
                : own.PutAsync(key, content, sent, cancellationToken);

        public async Task DeleteAsync(IReadOnlyCollection<string> keys, CancellationToken cancellationToken)
        {
            if (!KeepsSharedFiles && keys.SingleOrDefault(IsDescription)?.Split('/') is [var backup, var node, _]
                && await BackupPart.ReadDescriptionAsync(own, BackupLayout.Part(backup, node), cancellationToken) is { Files: { } files })
            {
                var pooled = files.Where(static file => file.Id is not null).Select(file => BackupLayout.Pooled(node, file));
                await own.DeleteAsync([.. pooled], cancellationToken);
            }

            await own.DeleteAsync(keys, cancellationToken);

            static bool IsDescription(string key) => key == BackupLayout.Description(key[..Math.Max(0, key.LastIndexOf('/'))]);
        }

        public Task<bool> TryCreateAsync(string key, byte[] content, CancellationToken cancellationToken) =>
            own.TryCreateAsync(key, content, cancellationToken);

        public Task<Stream?> OpenAsync(string key, CancellationToken cancellationToken) => own.OpenAsync(key, cancellationToken);

        public Task<IReadOnlyList<StoredObject>> ListAsync(string folder, CancellationToken cancellationToken) =>
            own.ListAsync(folder, cancellationToken);

        public Task<IReadOnlyList<string>> ListFoldersAsync(string folder, CancellationToken cancellationToken) =>
            own.ListFoldersAsync(folder, cancellationToken);

        public Task AbortUploadsAsync(string folder, CancellationToken cancellationToken) =>
            own.AbortUploadsAsync(folder, cancellationToken);
    }
}
