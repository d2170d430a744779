namespace Coterie.Simulator.Swarm.Past;

/// <summary>The events that a seed may choose for the cluster's past, which comes before the workloads.</summary>
public enum PastEvent : byte
{
    /// <summary>All nodes return to a snapshot of <c>coterie snapshot</c>. One may be dead meanwhile, or lack the snapshot.</summary>
    Rollback,

    /// <summary>All nodes return to snapshots of their volumes, and the operator declares that a little later.</summary>
    VolumeRollback,

    /// <summary>One node starts from a copy of its disk from any earlier time, also one that a rollback has undone.</summary>
    EarlierCopy,

    /// <summary>One node alone starts on a snapshot of <c>coterie snapshot</c>.</summary>
    LoneSnapshot,
    Truncate,
    Drop,
    NewAddress,

    /// <summary>The operator restarts a held node with <c>AcceptOldDisk</c>.</summary>
    AcceptedDisk,
}
