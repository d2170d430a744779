namespace Coterie.Backups.Catalog;

/// <summary>Decides which of a cluster's backups of one kind have expired.</summary>
/// <remarks>It counts complete backups and reads no clock, so neither a wrong clock nor a run of failures expires a good one.</remarks>
/// <param name="Latest">How many of the newest complete backups stay. At least 1.</param>
/// <param name="Daily">For how many days, of those that have a complete backup, the last one stays. Days are in UTC.</param>
internal sealed record Retention(string Cluster, BackupKind Kind, int Latest, int Daily)
{
    /// <summary>The backups that unfinished restores name. They stay, because a restore that waits or was interrupted has no pin.</summary>
    public IReadOnlyList<string> Awaited { get; init; } = [];

    /// <param name="backups">Newest first.</param>
    public IEnumerable<BackupManifest> Expired(IReadOnlyList<BackupManifest> backups)
    {
        var own = backups.Where(backup => backup.Cluster == Cluster && backup.Kind == Kind && backup.Folder == backup.Name).ToList();

        // A damaged backup displaces no good one. It does not expire early either: most of it restores, and a later backup may mend it.
        var kept = KeptOf(own.FindAll(static backup => backup.Complete))
            .Concat(KeptOf(own.FindAll(static backup => backup.WasComplete)));

        // An incomplete backup stays while it is among the newest, since it may have the only copy of recent writes.
        return own.Skip(Latest).Except(kept).ExceptBy(Awaited, static backup => backup.Name);
    }

    /// <summary>The latest backups, the daily ones, and the last that has all data centres, however many later ones lack some.</summary>
    private IEnumerable<BackupManifest> KeptOf(List<BackupManifest> backups) =>
    [
        .. backups.Take(Latest),
        .. backups.DistinctBy(static backup => backup.Began.UtcDateTime.Date).Take(Daily),
        .. backups.Where(static backup => backup.MissingDatacenters is null).Take(1),
    ];
}
