using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Replica.Completeness;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Recovery;

/// <summary>
/// Decides whether the other members can do without a damaged store, from their reports. The leaderless rows must also be compared, which
/// shows whether their other replicas are complete. Pure. See docs/decisions/0008-damage-and-space.md.
/// </summary>
public static class DamagedStoreRule
{
    /// <summary>Why the store must stay, as a clause in which "it" is the node; null if the reports allow setting it aside.</summary>
    /// <param name="held">This node's ranges.</param>
    /// <param name="committed">For each Raft group that runs here, an index that was committed after the damage was found.</param>
    /// <param name="reports">The reports of the other members that have answered.</param>
    public static string? Obstacle(
        ClusterMetadata metadata, NodeId self, IReadOnlyList<HeldRange> held, IReadOnlyDictionary<GroupId, long> committed,
        IReadOnlyDictionary<NodeId, StoreReport> reports)
    {
        if (!metadata.Nodes.ContainsKey(self) || metadata.Ring.Gone.Contains(self))
        {
            return "it was removed, so it could not be refilled";
        }

        // A copy that is only being filled has nothing of its own.
        var own = held.Where(range => range.State != RangeState.Filling).ToList();
        if (own.FindIndex(range => !OthersOf(range.Group, self).Any()) is >= 0 and var alone)
        {
            return $"it has the only copy of rows of {NameOf(metadata, own[alone].Table)}";
        }

        var others = metadata.Nodes.Keys.Except([self, .. metadata.Ring.Gone]).ToList();
        var silent = others.FindAll(node => reports.GetValueOrDefault(node) is not { LostAt: not null } report
            || report.Epoch == Epoch.Zero || report.Epoch > metadata.Epoch);
        if (others.Count == 0 || silent.Count > 0)
        {
            return others.Count == 0 ? "it is the only node" : $"these nodes are down or starting: {Labels(metadata, silent)}";
        }

        // The unreadable rows may have no other copy, and an expert may still get them out of the files.
        var inUse = metadata.TablesInUse.Select(static table => table.StorageId.Value).ToHashSet();
        if (metadata.Losses.Any(loss => loss.Kind != LossKind.Accepted && loss.Nodes.Contains(self) && inUse.Overlaps(loss.Tables)))
        {
            return "it may have the only copy of rows that cannot be read, and that loss is not accepted";
        }

        return own.Where(static range => range.IsLeaderBased).DistinctBy(static range => range.Group.Id)
            .Where(range => !GoesOnWithout(self, range.Group, committed, reports))
            .Select(range => $"a Raft group of {NameOf(metadata, range.Table)} would have no majority of complete copies without it")
            .FirstOrDefault();
    }

    private static IEnumerable<NodeId> OthersOf(ReplicaGroup group, NodeId self) => group.Present.Except([self, .. group.Gone]);

    /// <summary>Whether all other members of a Raft group have its rows and its log up to the index, and are a majority.</summary>
    /// <remarks>
    /// If the member here cannot start, the majority is enough. It cannot report its term then, and a passive member waits for that.
    /// </remarks>
    private static bool GoesOnWithout(
        NodeId self, ReplicaGroup group, IReadOnlyDictionary<GroupId, long> indexes, IReadOnlyDictionary<NodeId, StoreReport> reports)
    {
        var runsHere = indexes.TryGetValue(group.Id, out var committed);
        List<(NodeId Node, GroupCopy Copy)> complete =
        [
            .. from report in reports
               where @group.Roster.Has(report.Key)
               from copy in report.Value.Copies
               where copy.Group == @group.Id && copy is { IsPassive: false, NeedsRows: false } && copy.Last.Index >= committed
               select (report.Key, copy),
        ];
        var votes = complete.Aggregate(0UL, (mask, member) => mask | (1UL << group.Roster.MemberIdOf(member.Node)));
        return (runsHere ? OthersOf(group, self).All(node => complete.Exists(member => member.Node == node)) : complete.Count > 0)
            && complete.TrueForAll(member => member.Copy.Membership.IsMajority(votes));
    }

    private static string NameOf(ClusterMetadata metadata, StorageId table) =>
        metadata.StoredTables.FirstOrDefault(one => one.StorageId == table) is { } found
            ? $"{found.Keyspace}.{found.OwnerName}"
            : "a dropped table";

    private static string Labels(ClusterMetadata metadata, List<NodeId> nodes) =>
        string.Join(", ", nodes.Select(node => metadata.Nodes[node].Label).Order(StringComparer.Ordinal));
}
