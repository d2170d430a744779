using Coterie.Backups.Stores;
using Coterie.Model.Threading;

namespace Coterie.Backups.Catalog;

/// <summary>Keeps a backup from being deleted while any cluster reads it.</summary>
/// <remarks>
/// A reader and a deleter each write a marker, and then list the markers. At least one of them sees the other's, and gives way.
/// A backup that is listed as complete must be readable, although a deleter may have died after writing its marker. So that marker counts
/// only once the backup is marked as unusable, and the deleter looks for readers again after that.
/// Markers expire by the store's clock, so that a crash does not keep a backup for ever and a node's wrong clock ends no pin.
/// </remarks>
internal sealed class BackupPins(IdSource ids, TimeProvider time)
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromMinutes(10);

    private const string Reading = "reading-";
    private const string Deleting = "deleting-";

    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Protects a backup from deletion, by writing a reader's marker (a pin) that is renewed periodically.</summary>
    /// <returns>The pin, which lasts until it is disposed. Null if it cannot be written, as with read-only access.</returns>
    /// <exception cref="BackupException">The backup is being deleted, or is gone.</exception>
    /// <param name="reader">
    /// The id in the pin's name, so that a reader that resumes after a crash reuses its old pin. Null for a new id.
    /// </param>
    public async Task<IAsyncDisposable?> PinAsync(BackupCatalog catalog, string folder, Guid? reader, CancellationToken cancellationToken)
    {
        var marker = NewMarker(folder, Reading, reader);
        try
        {
            await catalog.Store.WriteAsync(marker, [], cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }

        var pin = new Pin(catalog.Store, marker, time);
        try
        {
            // Look twice, because a deleter may remove the manifest and then the mark between the two reads of one look.
            var isReadable = await SeesAsync(catalog.Store, folder, marker, Deleting, cancellationToken)
                ? await IsCompleteAsync() && await IsCompleteAsync()
                : await catalog.FindAsync(folder, cancellationToken) is not null;
            return isReadable ? pin : throw new BackupException($"the backup {folder} is being deleted: choose another");
        }
        catch (Exception)
        {
            await pin.DisposeAsync();
            throw;
        }

        async Task<bool> IsCompleteAsync() =>
            await catalog.FindAsync(folder, cancellationToken) is { Origin: ManifestOrigin.Stored, Complete: true };
    }

    /// <summary>Deletes a backup, with the parts of all nodes. Pooled files stay until their nodes' next backup.</summary>
    /// <returns>False if the backup is being read.</returns>
    public async Task<bool> TryDeleteAsync(BackupCatalog catalog, string folder, CancellationToken cancellationToken)
    {
        var (store, marker) = (catalog.Store, NewMarker(folder, Deleting));
        try
        {
            await store.WriteAsync(marker, [], cancellationToken);
            if (await SeesAsync(store, folder, marker, Reading, cancellationToken))
            {
                return false;
            }

            // Mark the backup as unusable first. If the deletion stops halfway, readers refuse the backup, so it must no longer be listed
            // as complete.
            var stored = await catalog.FindAsync(folder, cancellationToken) is { Origin: ManifestOrigin.Stored } found ? found : null;
            await (stored is null ? Task.CompletedTask : catalog.SetUnusableAsync(stored, isUnusable: true, cancellationToken));
            if (stored is not null && await SeesAsync(store, folder, marker, Reading, cancellationToken))
            {
                await (stored.Complete ? catalog.SetUnusableAsync(stored, isUnusable: false, cancellationToken) : Task.CompletedTask);
                return false;
            }

            await store.DeleteAsync([BackupLayout.Manifest(folder)], cancellationToken);
            await store.DeleteAsync(stored is null ? [] : [BackupLayout.UnusableMark(stored)], cancellationToken);
            foreach (var name in await store.ListFoldersAsync(folder, cancellationToken))
            {
                if (BackupLayout.PartName.IsMatch(name))
                {
                    await catalog.DeletePartAsync(BackupLayout.Part(folder, name), cancellationToken);
                }
            }

            var markers = await store.ListAsync(BackupLayout.Locks(folder), cancellationToken);
            await store.DeleteAsync([.. markers.Select(static one => one.Key)], cancellationToken);
            return true;
        }
        catch (DirectoryNotFoundException) when (store is ILocalStore && Directory.Exists(store.Address))
        {
            // Another node has deleted the backup at the same time.
            return await catalog.FindAsync(folder, cancellationToken) is null;
        }
        finally
        {
            await RemoveAsync(store, marker, time);
        }
    }

    private string NewMarker(string folder, string kind, Guid? id = null) =>
        $"{BackupLayout.Locks(folder)}/{kind}{id ?? ids.NextGuid():N}";

    private static async Task<bool> SeesAsync(
        IObjectStore store, string folder, string own, string kind, CancellationToken cancellationToken)
    {
        var markers = await store.ListAsync(BackupLayout.Locks(folder), cancellationToken);
        var now = markers.FirstOrDefault(marker => marker.Key == own)?.Modified;
        var prefix = $"{BackupLayout.Locks(folder)}/{kind}";
        return markers.Any(marker => marker.Key.StartsWith(prefix, StringComparison.Ordinal) && !(now - marker.Modified > Lifetime));
    }

    /// <summary>Deletes a marker, and ignores a failure: a marker that remains will expire.</summary>
    private static async Task RemoveAsync(IObjectStore store, string marker, TimeProvider time)
    {
        using var timeout = new CancellationTokenSource(RemovalTimeout, time);
        await Tasks.EndOf(store.DeleteAsync([marker], timeout.Token));
    }

    private sealed class Pin : IAsyncDisposable
    {
        private readonly CancellationTokenSource _released = new();
        private readonly Task _holding;

        public Pin(IObjectStore store, string marker, TimeProvider time) => _holding = HoldAsync(store, marker, time);

        public async ValueTask DisposeAsync()
        {
            _released.Cancel();
            await _holding;
            _released.Dispose();
        }

        private async Task HoldAsync(IObjectStore store, string marker, TimeProvider time)
        {
            try
            {
                while (true)
                {
                    await Task.Delay(RenewalInterval, time, _released.Token);
                    await Tasks.EndOf(store.WriteAsync(marker, [], _released.Token));
                }
            }
            catch (OperationCanceledException)
            {
                await RemoveAsync(store, marker, time);
            }
        }
    }
}
