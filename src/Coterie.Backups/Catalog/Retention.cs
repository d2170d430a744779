namespace Coterie.Backups.Catalog;

/// <summary>Decides which of a cluster's backups of one kind have expired.</summary>
/// <remarks>It counts complete backups and reads no clock, so neither a wrong clock nor a run of failures expires a good one.</remarks>
/// <param name="Latest">How many of the newest complete backups stay. At least 1.</param>
/// <param name="Daily">For how many days, of those that have a complete backup, the last one stays. Days are in UTC.</param>
internal sealed record Retention(string Cluster, BackupKind Kind, int Latest, int Daily)
{
    /// <summary>
    /// The names of the backups that unfinished restores read. They never expire, because a restore that is waiting or was interrupted
    /// holds no pin.
    /// </summary>
    public IReadOnlyList<string> Awaited { get; init; } = [];

    /// <param name="backups">Newest first.</param>
    public IEnumerable<BackupManifest> Expired(IReadOnlyList<BackupManifest> backups)
    {
        var own = backups.Where(backup => backup.Cluster == Cluster && backup.Kind == Kind && backup.Folder == backup.Name).ToList();

        // Choose the backups to keep twice: without the damaged ones, so that they displace no good one, and with them, so that they do not
        // expire early. Most of a damaged backup can be restored, and a later backup may replace its damaged files.
        var kept = KeptOf(own.FindAll(static backup => backup.Complete))
            .Concat(KeptOf(own.FindAll(static backup => backup.WasComplete)));

        // An incomplete backup stays while it is among the newest, since it may have the only copy of recent writes.
        return own.Skip(Latest).Except(kept).ExceptBy(Awaited, static backup => backup.Name);
    }

    /// <summary>
    /// Returns the backups to keep: the latest ones, the daily ones, and the newest one that has all data centres, however old it is.
    /// </summary>
    private IEnumerable<BackupManifest> KeptOf(List<BackupManifest> backups) =>
    [
        .. backups.Take(Latest),
        .. backups.DistinctBy(static backup => backup.Began.UtcDateTime.Date).Take(Daily),
        .. backups.Where(static backup => backup.MissingDatacenters is null).Take(1),
    ];
}
