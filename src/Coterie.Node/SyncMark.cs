using Coterie.Storage.Writer;

namespace Coterie.Node;

/// <summary>
/// A durable marker beside the store, present while acknowledged writes may be unsynced. There is none if every write is synced, or after a
/// clean stop, so finding one means an unclean stop. Pure; see docs/decisions/0007-complete-or-incomplete.md.
/// </summary>
/// <param name="Boot">The system's boot id when the marker was written. Unsynced writes survive a process crash, but not a reboot.</param>
/// <param name="HasLost">Whether writes may have been lost and the store has not recorded that yet.</param>
public sealed record SyncMark(string Boot, bool HasLost)
{
    /// <summary>The marker to write before the store is opened; null for none.</summary>
    /// <param name="found">The marker left by the previous run, if any.</param>
    /// <param name="boot">The system's current boot id.</param>
    /// <param name="mode">The storage writer's sync mode for this run.</param>
    public static SyncMark? AtStart(SyncMark? found, string boot, SyncMode mode) =>
        found is null && mode == SyncMode.Group ? null : new SyncMark(boot, found is not null && (found.HasLost || found.Boot != boot));

    /// <summary>The marker to write after startup, by which time the store is synced and any loss is recorded; null for none.</summary>
    public static SyncMark? Started(string boot, SyncMode mode) => mode == SyncMode.Group ? null : new SyncMark(boot, HasLost: false);

    /// <summary>The marker to write after shutdown; null for none.</summary>
    /// <param name="noted">The current marker.</param>
    /// <param name="isStoreWhole">Whether all was synced. After a failed sync, the disk may hold less than the OS reported.</param>
    public static SyncMark? Stopped(SyncMark? noted, bool isStoreWhole) =>
        noted is null || (isStoreWhole && !noted.HasLost) ? null : noted with { HasLost = noted.HasLost || !isStoreWhole };
}
