using Coterie.Model.Consistency;
using Coterie.Model.Schema;

namespace Coterie.Server;

/// <summary>What each consistency level means in a keyspace, worked out once for a statement.</summary>
internal static class Requirements
{
    /// <summary>By the level's number. SERIAL and LOCAL_SERIAL are quorums: of those who agree.</summary>
    public static ReplicaRequirement[] Of(KeyspaceSchema keyspace, string localDatacenter)
    {
        var counts = keyspace.Replication.FactorsSeenFrom(localDatacenter);
        var requirements = new ReplicaRequirement[ConsistencyLevelNames.Count];
        for (var level = ConsistencyLevel.Any; (int)level < requirements.Length; level++)
        {
            var meant = Meant(level, keyspace.Replication);
            requirements[(int)level] = ReplicaCounts.For(meant, counts, localDatacenter) with { Share = ShareOf(meant) };
        }

        return requirements;
    }

    private static ReplicaShare ShareOf(ConsistencyLevel level) => level switch
    {
        ConsistencyLevel.Quorum or ConsistencyLevel.LocalQuorum => ReplicaShare.Majority,
        ConsistencyLevel.All => ReplicaShare.All,
        _ => ReplicaShare.Count,
    };

    /// <summary>SimpleStrategy knows no data centres, so a replica anywhere is as local as any.</summary>
    private static ConsistencyLevel Meant(ConsistencyLevel level, ReplicationStrategy strategy) => (strategy, level) switch
    {
        (SimpleStrategy, ConsistencyLevel.LocalSerial) or (_, ConsistencyLevel.Serial) => ConsistencyLevel.Quorum,
        (_, ConsistencyLevel.LocalSerial) => ConsistencyLevel.LocalQuorum,
        (SimpleStrategy, ConsistencyLevel.LocalOne) => ConsistencyLevel.One,
        (SimpleStrategy, ConsistencyLevel.LocalQuorum or ConsistencyLevel.EachQuorum) => ConsistencyLevel.Quorum,
        _ => level,
    };
}
