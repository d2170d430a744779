using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>What nodes that leave and copies that are asked for have to do with each other: each copy is on a node of its own.</summary>
public static class LeavingRules
{
    /// <summary>Why the node must stay; null: it may go.</summary>
    internal static string? Problem(ClusterMetadata metadata, NodeInfo node)
    {
        var left = metadata.Nodes.Values.Where(other => other.Id != node.Id && !metadata.Ring.Leaving.Contains(other.Id)).ToList();
        if (left.Count == 0)
        {
            return "It is the last node of the cluster";
        }

        // Of what was dropped fewer copies do until it goes for good, but where a group agrees, each place must be taken by somebody. What was asked for will be so before the node is gone.
        return
        (
            from keyspace in metadata.Stored.Values
            where keyspace.IsLeaderBased || metadata.Keyspaces.ContainsKey(keyspace.Name)
            from place in CopyPlace.Of(keyspace.Asked)
            let there = left.Count(place.Has)
            where place.Has(node) && there < place.Copies
            select $"Keyspace '{keyspace.Name}' keeps {place.Copies} replicas in the {place.Name}, which would have {there} {Nodes(there)} left{(LeavingIn(metadata, place) is { Length: > 0 } others ? $" when {others} gone, too" : "")}"
        ).FirstOrDefault();
    }

    /// <summary>What to tell who has asked for copies that need nodes which are to leave; null: there are no such copies.</summary>
    public static string? Warning(ClusterMetadata metadata, KeyspaceSchema keyspace) =>
    (
        from place in CopyPlace.Of(keyspace.Asked)
        let there = metadata.Nodes.Values.Count(node => place.Has(node) && !metadata.Ring.Leaving.Contains(node.Id))
        where there < place.Copies && LeavingIn(metadata, place).Length > 0
        select $"Keyspace '{keyspace.Name}' is to keep {place.Copies} replicas in the {place.Name}, which will have {there} {Nodes(there)} when {LeavingIn(metadata, place)} gone"
    ).FirstOrDefault();

    private static string Nodes(int count) => count == 1 ? "node" : "nodes";

    /// <summary>Whoever is in their way can be told which they are, and keep them instead.</summary>
    private static string LeavingIn(ClusterMetadata metadata, CopyPlace place) =>
        metadata.Ring.Leaving.Select(id => metadata.Nodes[id]).Where(place.Has).Select(static node => $"{node.CqlAddress}").ToList() is { Count: > 0 } leaving
            ? $"{string.Join(" and ", leaving)} {(leaving.Count == 1 ? "is" : "are")}"
            : "";
}
