namespace Coterie.Cluster.Transport;

/// <summary>Why this node's store and a peer's belong to different histories of the cluster, so that they must exchange nothing.</summary>
public enum TimelineConflict
{
    None,

    /// <summary>The peer has recorded a rollback that this store has missed.</summary>
    MissedRollback,

    /// <summary>The peer's last rollback does not directly follow this store's, and is later only by the clocks of that time.</summary>
    MissedRollbackByClock,

    /// <summary>This store has recorded a rollback that the peer has missed.</summary>
    PeerMissedRollback,

    /// <summary>This store has started on a snapshot, and the peer has not started on the same one.</summary>
    PeerLacksSnapshot,

    /// <summary>The peer has started on a snapshot, and this store has not.</summary>
    PeerIsOnSnapshot,

    /// <summary>The two metadata logs have different entries at one epoch, and no rollback is recorded that explains it.</summary>
    LogsDiffer,
}
