namespace Coterie.Simulator.Workloads;

/// <summary>A keyspace's replication: the replication factor, in total or for each of several data centres.</summary>
/// <param name="MindsRacks">Whether the replicas of a data centre are spread over its racks.</param>
public readonly record struct Replication(int Factor, int Datacenters = 1, bool MindsRacks = false)
{
    public static Replication Three { get; } = new(3);

    /// <summary>Whether the factor rises to three where there are three machines.</summary>
    public bool IsProvisional { get; init; }

    /// <summary>How many nodes hold each key.</summary>
    public int Copies => Factor * Datacenters;

    /// <summary>Returns the replication map in CREATE KEYSPACE syntax.</summary>
    public override string ToString()
    {
        var factor = IsProvisional ? $"'{Factor}+'" : $"{Factor}";
        return Datacenters == 1 && !MindsRacks
            ? $"{{'class': 'SimpleStrategy', 'replication_factor': {factor}}}"
            : $"{{'class': 'NetworkTopologyStrategy', {string.Join(", ", Enumerable.Range(1, Datacenters).Select(number => $"'dc{number}': {factor}"))}}}";
    }
}
