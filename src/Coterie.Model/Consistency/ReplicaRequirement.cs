namespace Coterie.Model.Consistency;

/// <summary>How many replicas must reply, and where. The coordinator's state machines use this in place of consistency levels.</summary>
/// <param name="Scope">Which replicas count.</param>
/// <param name="Count">
/// The number of replicas required. Unused for <see cref="RequirementScope.EachDatacenter"/>, which needs a majority in each.
/// </param>
/// <param name="HintSuffices">True only for ANY: a durable hint is enough.</param>
public readonly record struct ReplicaRequirement(RequirementScope Scope, int Count, bool HintSuffices = false)
{
    /// <summary>How <see cref="Count"/> follows from the replication factor, so that it can be recomputed if the factor changes.</summary>
    public ReplicaShare Share { get; init; }

    /// <summary>Returns how many replies are required for the given replication factor.</summary>
    public int In(int replicas) => Share switch
    {
        ReplicaShare.Majority => ReplicaCounts.Majority(replicas),
        ReplicaShare.All => replicas,
        ReplicaShare.MajorityOrOne => ReplicaCounts.MajorityOrOne(replicas),
        _ => Count,
    };

    /// <summary>Requires a fixed number of the same replicas.</summary>
    public ReplicaRequirement Exactly(int count) => this with { Count = count, Share = ReplicaShare.Count };
}

/// <summary>How a requirement scales with the replication factor.</summary>
public enum ReplicaShare : byte
{
    /// <summary>A fixed count, independent of the replication factor.</summary>
    Count = 0,

    Majority = 1,

    All = 2,

    /// <summary>
    /// LOCAL_ONE: a majority of the replicas that exist. Of two, one suffices, after a brief wait for both. It is never sent to a peer.
    /// </summary>
    MajorityOrOne = 3,
}

public enum RequirementScope : byte
{
    /// <summary>Replicas in any data centre count.</summary>
    Anywhere = 0,

    /// <summary>Only replicas in the coordinator's data centre count (LOCAL_ONE, LOCAL_QUORUM).</summary>
    LocalDatacenter = 1,

    /// <summary>A majority in each data centre (EACH_QUORUM).</summary>
    EachDatacenter = 2,
}
