using System.Text;
using Coterie.Model.Threading;

namespace Coterie.Backups.Catalog;

/// <summary>Tracks the latest backups and the last error at <c>Backup:To</c>. Without that setting, any address counts.</summary>
public sealed class KnownBackups(BackupOptions options, TimeProvider time)
{
    private const int WrittenMax = 1_024;

    private readonly TrackedLock _lock = new();
    private readonly long _started = time.GetTimestamp();

    // The names of the latest backups for which this node has begun a part.
    private readonly Queue<string> _written = [];

    // The highest sequence number of a manifest that was listed. Null before the first listing.
    private long? _listed;
    private BackupManifest? _complete;
    private string? _completeAt = options.To;
    private volatile BackupManifest? _scheduled;
    private volatile string? _problem;
    private volatile VerifiedPass? _verified;

    /// <summary>The last scheduled backup that is complete or has a part of this node.</summary>
    internal BackupManifest? LastScheduled => _scheduled;

    /// <summary>
    /// The time since the last complete backup began, or since the node started if none is known. A start time in the future gives a
    /// positive age too, so that a wrong clock cannot make a backup look recent.
    /// </summary>
    public TimeSpan Age =>
        Volatile.Read(ref _complete) is { } last ? (time.GetUtcNow() - last.Began).Duration() : time.GetElapsedTime(_started);

    public BackupOptions Options => options;

    /// <summary>The name of the last complete backup; null if none is known.</summary>
    public string? Last => Volatile.Read(ref _complete)?.Name;

    /// <summary>The latest error since the node took part in a complete backup.</summary>
    public string? Problem => _problem;

    /// <summary>
    /// The age of the last backup that the schedule has verified, measured from that backup's start. Null if none is known.
    /// </summary>
    public TimeSpan? VerifiedAge => (time.GetUtcNow() - _verified?.BackupBegan)?.Duration();

    internal void Verified(VerifiedPass? pass)
    {
        // Keep the later of the two passes. This node may have verified a newer backup in a pass that the store does not record yet.
        _verified = _verified?.Began > pass?.Began ? _verified : pass;
    }

    internal void Writing(string name)
    {
        using (_lock.Enter())
        {
            _written.Enqueue(name);
            if (_written.Count > WrittenMax)
            {
                _written.Dequeue();
            }
        }
    }

    /// <summary>Lists a store's backups, newest first. If the store is <c>Backup:To</c>, also updates the latest known backups.</summary>
    /// <exception cref="BackupException">A copy of this node, made from its disk, has written a part while this node ran.</exception>
    internal async Task<IReadOnlyList<BackupManifest>> ListAsync(
        BackupCatalog catalog, string cluster, string node, CancellationToken cancellationToken)
    {
        var backups = await catalog.ListAsync(cancellationToken);
        var ended = backups.Where(backup => backup.Cluster == cluster && backup.Origin != ManifestOrigin.Unfinished).ToList();
        if (options.IsAt(catalog.Store.Address) && Learn(ended, node) is { } copy)
        {
            // Record the conflict, which stops all purges. The clone may be the cluster that keeps running, and must not expire the
            // original's backups.
            await catalog.Store.TryCreateAsync(BackupLayout.Conflict, Encoding.UTF8.GetBytes(copy.Name), cancellationToken);
            throw new BackupException(await catalog.ConflictAsync(cancellationToken) ?? $"{copy.Name} is a copy's backup");
        }

        return backups;
    }

    /// <summary>Looks for the last complete backup in its store. If it has been deleted, the latest that is left takes its place.</summary>
    /// <param name="open">Returns the catalog at an address.</param>
    internal async Task CheckLastAsync(Func<string, BackupCatalog> open, CancellationToken cancellationToken)
    {
        (BackupManifest? Backup, string? Address) last;
        using (_lock.Enter())
        {
            last = (_complete, _completeAt);
        }

        if (last is not ({ } backup, { } address)
            || (open(address) is var catalog && await catalog.FindAsync(backup.Folder, cancellationToken) is { Complete: true }))
        {
            return;
        }

        var left = await catalog.ListAsync(cancellationToken);
        using (_lock.Enter())
        {
            if (ReferenceEquals(_complete, backup))
            {
                _complete = left.FirstOrDefault(one => one.Cluster == backup.Cluster && one.Complete);
            }
        }
    }

    internal void Committed(string address, BackupManifest backup)
    {
        if (options.To is null || options.IsAt(address))
        {
            using (_lock.Enter())
            {
                (_complete, _completeAt) = backup.Complete ? (backup, address) : (_complete, _completeAt);
                _scheduled = backup.Kind == BackupKind.Scheduled ? backup : _scheduled;
                _problem = backup.Complete ? null : $"{backup.Name} is incomplete, because parts are missing or lack data";
            }
        }
    }

    internal void Failed(string address, string problem)
    {
        if (options.IsAt(address))
        {
            _problem = problem;
        }
    }

    /// <summary>
    /// Updates the latest known backups from a listing, unless the listing shows that a clone of this node is writing backups.
    /// </summary>
    /// <returns>
    /// The clone's backup: a new, complete one with a part under this node's id that this node did not write. Otherwise null.
    /// </returns>
    private BackupManifest? Learn(List<BackupManifest> ended, string node)
    {
        var started = time.GetUtcNow() - time.GetElapsedTime(_started);
        using (_lock.Enter())
        {
            var recent = ended.Where(backup => backup.Complete && backup.Sequence > _listed && backup.Began > started);
            if (recent.LastOrDefault(backup => backup.Parts.Contains(node) && !_written.Contains(backup.Name)) is { } copy)
            {
                return copy;
            }

            _listed = Math.Max(_listed ?? 0, ended.FirstOrDefault()?.Sequence ?? 0);
            _complete = ended.Find(static backup => backup.Complete);
            _scheduled = ended.Find(backup => backup.Kind == BackupKind.Scheduled && (backup.Complete || backup.Parts.Contains(node)));
            return null;
        }
    }
}
