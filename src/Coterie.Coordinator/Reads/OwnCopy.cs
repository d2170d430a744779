using Coterie.Cluster;
using Coterie.Coordinator.Quorums;

namespace Coterie.Coordinator.Reads;

/// <summary>
/// Decides whether this node's copy can answer a read that accepts an age. It can if it has all that enough replicas for the read's level
/// had that long ago.
/// </summary>
internal static class OwnCopy
{
    [ThreadStatic]
    private static ResponseTally? _tally;

    /// <summary>How stale the answer can be; null if the other replicas must be asked.</summary>
    public static TimeSpan? StalenessFor(ClusterContext cluster, in ReadRequest request)
    {
        if (request is not { MaxStaleness: { } accepted, Command.PartitionKey: not null }
            || cluster.Maps.For(request.Keyspace.Name) is not { } map)
        {
            return null;
        }

        var replicas = map.Lookup(request.Command.Token);
        if (!replicas.Contains(cluster.Self) || !cluster.Liveness.IsHealthy(cluster.Self))
        {
            return null;
        }

        var (group, now, oldest) = (map.GroupOf(request.Command.Token)!, cluster.Receipts.Now, TimeSpan.Zero);
        Span<bool> isCovered = stackalloc bool[replicas.Count];
        for (var slot = 0; slot < replicas.Count; slot++)
        {
            var node = replicas.Nodes[slot];
            var age = node == cluster.Self ? TimeSpan.Zero : cluster.Receipts.AgeOf(request.Table.StorageId, group, node, now);
            isCovered[slot] = age <= accepted;
            oldest = isCovered[slot] && age > oldest ? age.Value : oldest;
        }

        var awaitsTwo = TwoCopies.AreAwaited(replicas, request.Requirement, cluster.Liveness);
        (_tally ??= new ResponseTally()).Begin(replicas, awaitsTwo ? request.Requirement.Exactly(2) : request.Requirement, isCovered);
        return _tally.CanBeMet ? oldest : null;
    }
}
