using System.Collections.Concurrent;
using Coterie.Backups.Catalog;
using Coterie.Dynamo.Backups;

namespace Coterie.Backups.Dynamo;

/// <summary>
/// Caches the tables of scheduled backups for ListBackups. Entries cannot become stale, because those backups' names are never reused.
/// </summary>
internal sealed class ScheduledSubjects
{
    /// <summary>
    /// The most tables that are cached. Backups beyond that are read each time. Nothing is evicted: listings always read the backups in the
    /// same order, so with eviction there would be no hits.
    /// </summary>
    private const int SubjectsMax = 100_000;

    private readonly ConcurrentDictionary<string, BackupSubject[]> _known = new(StringComparer.Ordinal);

    /// <returns>No tables if no part can be read.</returns>
    public async Task<IReadOnlyList<BackupSubject>> OfAsync(
        ClusterBackup backup, BackupCatalog catalog, CancellationToken cancellationToken)
    {
        if (!_known.TryGetValue(backup.Id, out var subjects) && await catalog.TryReadAnyPartAsync(backup.Id, cancellationToken) is { } part)
        {
            subjects = [.. TableBackup.AllOf(backup, part.Metadata).Select(static table => table.Subject)];
            if (_known.Sum(static one => one.Value.Length) + subjects.Length <= SubjectsMax)
            {
                _known[backup.Id] = subjects;
            }
        }

        return subjects ?? [];
    }

    public void KeepOnly(IEnumerable<ClusterBackup> backups)
    {
        foreach (var expired in _known.Keys.Except(backups.Select(static backup => backup.Id)))
        {
            _known.TryRemove(expired, out _);
        }
    }
}
