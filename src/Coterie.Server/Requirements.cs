using Coterie.Model.Consistency;
using Coterie.Model.Schema;

namespace Coterie.Server;

/// <summary>Computes the replicas that each consistency level requires in a keyspace, once per statement.</summary>
internal static class Requirements
{
    /// <summary>The requirements, indexed by consistency level. SERIAL and LOCAL_SERIAL map to their Paxos quorums.</summary>
    /// <param name="isLocalOneLiteral">Whether LOCAL_ONE means one replica, and not <see cref="ReplicaShare.MajorityOrOne"/>.</param>
    public static ReplicaRequirement[] Of(KeyspaceSchema keyspace, string localDatacenter, bool isLocalOneLiteral = true)
    {
        var counts = keyspace.Replication.FactorsSeenFrom(localDatacenter);
        var requirements = new ReplicaRequirement[ConsistencyLevelNames.Count];
        for (var level = ConsistencyLevel.Any; (int)level < requirements.Length; level++)
        {
            var meant = EffectiveLevel(level, keyspace.Replication);
            requirements[(int)level] = ReplicaCounts.For(meant, counts, localDatacenter) with { Share = ShareOf(meant) };
        }

        var local = requirements[(int)ConsistencyLevel.LocalQuorum];
        requirements[(int)ConsistencyLevel.LocalOne] = isLocalOneLiteral
            ? local.Exactly(1)
            : local with { Share = ReplicaShare.MajorityOrOne };
        return requirements;
    }

    private static ReplicaShare ShareOf(ConsistencyLevel level) => level switch
    {
        ConsistencyLevel.Quorum or ConsistencyLevel.LocalQuorum => ReplicaShare.Majority,
        ConsistencyLevel.All => ReplicaShare.All,
        _ => ReplicaShare.Count,
    };

    /// <summary>Maps a level to its effective level. SimpleStrategy ignores data centres, so every replica counts as local.</summary>
    private static ConsistencyLevel EffectiveLevel(ConsistencyLevel level, ReplicationStrategy strategy) => (strategy, level) switch
    {
        (SimpleStrategy, ConsistencyLevel.LocalSerial) or (_, ConsistencyLevel.Serial) => ConsistencyLevel.Quorum,
        (_, ConsistencyLevel.LocalSerial) => ConsistencyLevel.LocalQuorum,
        (SimpleStrategy, ConsistencyLevel.LocalQuorum or ConsistencyLevel.EachQuorum) => ConsistencyLevel.Quorum,
        _ => level,
    };
}
