using Coterie.Backups.Catalog;

namespace Coterie.Host.Admin;

/// <summary>The cluster's backups, as the reporting node knows them.</summary>
public sealed class BackupReport
{
    /// <summary>The node's <c>Backup:To</c>, or null if it has none.</summary>
    public string? To { get; init; }

    /// <summary>The schedule's interval, or null if the node has no schedule.</summary>
    public double? EverySeconds { get; init; }

    /// <summary>The name of the last complete backup, or null if none is known.</summary>
    public string? Last { get; init; }

    /// <summary>The time since that backup began, or since the node started if there is none.</summary>
    public double AgeSeconds { get; init; }

    /// <summary>
    /// The age of the last backup that the schedule has verified, measured from that backup's start. Null if none is known.
    /// </summary>
    public double? VerifiedAgeSeconds { get; init; }

    /// <summary>The latest error since the node took part in a complete backup, or null if there was none.</summary>
    public string? Problem { get; init; }

    /// <summary>Null if the node has no address for backups and knows of none.</summary>
    internal static BackupReport? Of(KnownBackups known) => known is { Options.To: null, Last: null } ? null : new()
    {
        To = known.Options.To,
        EverySeconds = known.Options.IsScheduled ? known.Options.Every.TotalSeconds : null,
        Last = known.Last,
        AgeSeconds = Math.Round(known.Age.TotalSeconds, 3),
        VerifiedAgeSeconds = known.VerifiedAge is { } age ? Math.Round(age.TotalSeconds, 3) : null,
        Problem = known.Problem,
    };
}
