namespace Coterie.Model.Consistency;

/// <summary>Quorum arithmetic: maps a consistency level to a <see cref="ReplicaRequirement"/>.</summary>
public static class ReplicaCounts
{
    /// <summary>The size of a majority: ⌊n/2⌋ + 1. Any two majorities share a replica.</summary>
    public static int Majority(int replicas) => (replicas / 2) + 1;

    /// <summary>A majority, except that one of two suffices. So the level that drivers send by default survives the loss of a node.</summary>
    public static int MajorityOrOne(int replicas) => replicas > 2 ? Majority(replicas) : 1;

    /// <param name="replicasByDatacenter">The keyspace's replication factor in each data centre.</param>
    /// <param name="localDatacenter">The coordinator's data centre.</param>
    /// <exception cref="ArgumentException">The level is SERIAL or LOCAL_SERIAL, which callers must handle first.</exception>
    public static ReplicaRequirement For(ConsistencyLevel level, IReadOnlyDictionary<string, int> replicasByDatacenter, string localDatacenter) => level switch
    {
        ConsistencyLevel.Any => new(RequirementScope.Anywhere, 1, HintSuffices: true),
        ConsistencyLevel.One => new(RequirementScope.Anywhere, 1),
        ConsistencyLevel.Two => new(RequirementScope.Anywhere, 2),
        ConsistencyLevel.Three => new(RequirementScope.Anywhere, 3),
        ConsistencyLevel.Quorum => new(RequirementScope.Anywhere, Majority(Total(replicasByDatacenter))),
        ConsistencyLevel.All => new(RequirementScope.Anywhere, Total(replicasByDatacenter)),
        ConsistencyLevel.LocalOne => new(RequirementScope.LocalDatacenter, MajorityOrOne(In(replicasByDatacenter, localDatacenter))),
        ConsistencyLevel.LocalQuorum => new(RequirementScope.LocalDatacenter, Majority(In(replicasByDatacenter, localDatacenter))),
        ConsistencyLevel.EachQuorum => new(RequirementScope.EachDatacenter, SumOfMajorities(replicasByDatacenter)),
        _ => throw new ArgumentException($"{level} does not name a number of replicas.", nameof(level)),
    };

    /// <summary>The replication factor in a data centre; 0 if it has no replicas, so that a LOCAL level cannot be met there.</summary>
    private static int In(IReadOnlyDictionary<string, int> replicasByDatacenter, string datacenter) =>
        replicasByDatacenter.TryGetValue(datacenter, out var replicas) ? replicas : 0;

    private static int Total(IReadOnlyDictionary<string, int> replicasByDatacenter)
    {
        var total = 0;
        foreach (var (_, replicas) in replicasByDatacenter)
        {
            total += replicas;
        }

        return total;
    }

    private static int SumOfMajorities(IReadOnlyDictionary<string, int> replicasByDatacenter)
    {
        var sum = 0;
        foreach (var (_, replicas) in replicasByDatacenter)
        {
            sum += replicas == 0 ? 0 : Majority(replicas);
        }

        return sum;
    }
}
