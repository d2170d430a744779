using Coterie.Backups.Catalog;

namespace Coterie.Backups;

/// <summary>The <c>Backup</c> keys.</summary>
/// <param name="To">The address of the cluster's backups, without a final separator. Null if there is none.</param>
/// <param name="Every">The interval of scheduled backups. Zero for none.</param>
/// <param name="Keep">See <see cref="Retention.Latest"/>.</param>
/// <param name="KeepDaily">See <see cref="Retention.Daily"/>.</param>
public sealed record BackupOptions(string? To, TimeSpan Every, int Keep, int KeepDaily)
{
    public static BackupOptions Default { get; } = new(null, TimeSpan.FromMinutes(5), 288, 30);

    /// <summary>The period in which the schedule reads every object of the complete backups. Zero for never.</summary>
    public TimeSpan VerifyWithin { get; init; } = TimeSpan.FromDays(7);

    /// <summary>The nodes that take part in the backups at <see cref="To"/>.</summary>
    public BackupScope Scope { get; init; }

    public bool IsScheduled => To is not null && Every > TimeSpan.Zero;

    public bool IsAt(string address) => Path.TrimEndingDirectorySeparator(address) == To;
}

public enum BackupScope
{
    /// <summary>All nodes. A complete backup has every write at QUORUM.</summary>
    Cluster,

    /// <summary>The nodes of one data centre. A complete backup has every write at LOCAL_QUORUM there.</summary>
    Datacenter,
}
