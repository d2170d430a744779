using Coterie.Model.Formats;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Checks that enough nodes remain for the replication factors when nodes leave. Each replica needs its own node.</summary>
/// <remarks>A machine's last node must also leave a machine for each replica. Otherwise one disk could hold a quorum.</remarks>
public static class LeavingRules
{
    /// <summary>The first format level at which a node can be replaced where there are too few nodes or machines already.</summary>
    public static FormatLevel ReplacesAmongFewSince { get; } = new(12);

    /// <summary>Returns why the node cannot leave; null if it can.</summary>
    /// <param name="successor">The new member that replaces the node, if any.</param>
    internal static string? Problem(ClusterMetadata metadata, NodeInfo node, NodeInfo? successor)
    {
        var left = metadata.Nodes.Values.Where(other => other.Id != node.Id && !metadata.Ring.Leaving.Contains(other.Id)).ToList();
        if (left.Count == 0)
        {
            return "It is the last node of the cluster";
        }

        var endsMachine = !left.Exists(other => other.Machine == node.Machine);
        var counted = endsMachine ? [.. left.DistinctBy(static other => other.Machine)] : left;
        var keepsCount = successor is not null && metadata.FormatLevel >= ReplacesAmongFewSince
            && (!endsMachine || left.Count(other => other.Machine == successor.Machine) == 1);
        var unit = counted.Count == left.Count ? "node" : "machine";

        // Skip dropped keyspaces, which may lose replicas, unless they are leader-based: a leaving Raft member needs a replacement.
        // Check the requested replication, since it takes effect before the node is gone.
        return
        (
            from keyspace in metadata.Stored.Values
            where keyspace.IsLeaderBased || metadata.Keyspaces.ContainsKey(keyspace.Name)
            from place in CopyPlace.Of(keyspace.RequestedReplication)
            let there = counted.Count(place.Has)
            where place.Has(node) && there < place.Copies && !(keepsCount && place.Has(successor!))
            select $"Keyspace '{keyspace.Name}' keeps {place.Copies} replicas in the {place.Name}, "
                + $"which would have {Count(there, unit)} left"
                + $"{(LeavingIn(metadata, place) is { Length: > 0 } others ? $" when {others} gone, too" : "")}"
        ).FirstOrDefault();
    }

    /// <summary>Returns a warning if the requested replication needs nodes that are leaving; otherwise null.</summary>
    public static string? Warning(ClusterMetadata metadata, KeyspaceSchema keyspace) =>
    (
        from place in CopyPlace.Of(keyspace.RequestedReplication)
        let there = metadata.Nodes.Values.Count(node => place.Has(node) && !metadata.Ring.Leaving.Contains(node.Id))
        where there < place.Copies && LeavingIn(metadata, place).Length > 0
        select $"Keyspace '{keyspace.Name}' is to keep {place.Copies} replicas in the {place.Name}, which will have {Count(there, "node")} when {LeavingIn(metadata, place)} gone"
    ).FirstOrDefault();

    private static string Count(int count, string unit) => $"{count} {unit}{(count == 1 ? "" : "s")}";

    /// <summary>Lists the leaving nodes for a message, so that the operator can choose to keep them.</summary>
    private static string LeavingIn(ClusterMetadata metadata, CopyPlace place) =>
        metadata.Ring.Leaving.Select(id => metadata.Nodes[id]).Where(place.Has).Select(static node => node.Label).ToList() is { Count: > 0 } leaving
            ? $"{string.Join(" and ", leaving)} {(leaving.Count == 1 ? "is" : "are")}"
            : "";
}
