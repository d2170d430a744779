using Coterie.Host.Admin;
using Coterie.Model.Threading;

namespace Coterie.Host.Backups;

/// <summary>What this node knows of its cluster's backups at <c>Backup:To</c>, or anywhere if that is not set.</summary>
internal sealed class KnownBackups(BackupOptions options, TimeProvider time)
{
    private const int WrittenMax = 1_024;

    private readonly TrackedLock _lock = new();
    private readonly long _started = time.GetTimestamp();

    // The names of the latest backups for which this node has begun a part.
    private readonly Queue<string> _written = [];

    // The highest sequence number of a manifest that was listed. Null before the first listing.
    private long? _listed;
    private BackupManifest? _complete;
    private volatile BackupManifest? _scheduled;
    private volatile string? _problem;

    /// <summary>The last scheduled backup that has ended, complete or not.</summary>
    public BackupManifest? LastScheduled => _scheduled;

    /// <summary>The time since the last complete backup began, or else since the node started. One from the future counts as old.</summary>
    public TimeSpan Age => Volatile.Read(ref _complete) is { } last ? (time.GetUtcNow() - last.Began).Duration() : time.GetElapsedTime(_started);

    /// <summary>Null if the node has no address for backups and knows of none.</summary>
    public BackupReport? Report()
    {
        var last = Volatile.Read(ref _complete);
        return options.To is null && last is null ? null : new BackupReport
        {
            To = options.To,
            EverySeconds = options.IsScheduled ? options.Every.TotalSeconds : null,
            Last = last?.Name,
            AgeSeconds = Math.Round(Age.TotalSeconds, 3),
            Problem = _problem,
        };
    }

    public void Writing(string name)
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

    /// <param name="backups">Newest first.</param>
    /// <exception cref="BackupException">A copy of this node, made from its disk, has written a part since the first listing.</exception>
    public void Listed(string address, IReadOnlyList<BackupManifest> backups, string cluster, string node)
    {
        if (!options.IsAt(address))
        {
            return;
        }

        var own = backups.Where(backup => backup.Cluster == cluster).ToLookup(static backup => backup.Origin != ManifestOrigin.Unfinished);
        var (ended, unfinished) = (own[true].ToList(), own[false].ToList());
        using (_lock.Enter())
        {
            if (_listed is null)
            {
                // This node may have written their parts before it restarted.
                unfinished.ForEach(backup => _written.Enqueue(backup.Name));
            }
            else if (ended.Find(backup => backup.Sequence > _listed && backup.Parts.Contains(node) && !_written.Contains(backup.Name)) is { } copy)
            {
                throw new BackupException($"{copy.Name} was written by a copy of this cluster that runs on copies of its disks: "
                    + "give one of the two clusters another Backup:To, and restart the nodes of both");
            }

            _listed = Math.Max(_listed ?? 0, ended.FirstOrDefault()?.Sequence ?? 0);
            _complete = ended.Find(static backup => backup.Complete);
            _scheduled = ended.Find(static backup => backup.Kind == BackupKind.Scheduled);
        }
    }

    public void Committed(string address, BackupManifest backup)
    {
        if (options.To is null || options.IsAt(address))
        {
            using (_lock.Enter())
            {
                _complete = backup.Complete ? backup : _complete;
                _scheduled = backup.Kind == BackupKind.Scheduled ? backup : _scheduled;
                _problem = backup.Complete ? null : $"{backup.Name} is incomplete";
            }
        }
    }

    public void Failed(string address, string problem)
    {
        if (options.IsAt(address))
        {
            _problem = problem;
        }
    }
}
