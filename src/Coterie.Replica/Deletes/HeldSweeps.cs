using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Deletes;

/// <summary>Finds the tables in which this node keeps expired or deleted data only because members are down. It reads no disk.</summary>
public sealed class HeldSweeps(ClusterContext cluster, HorizonIndex horizons, LeafSurvey leaves, TimeSpan skewMax)
{
    /// <summary>The number of a range's leaves that are looked at, since some may not have been hashed yet.</summary>
    private const int LeavesMax = 64;

    /// <summary>How late a sweep may be before it counts as held. A restart of a node takes less.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(10);

    public IReadOnlyList<HeldSweep> Find()
    {
        var metadata = cluster.Metadata.Current;
        var down = metadata.Nodes.Keys.Where(node => !cluster.Liveness.IsAlive(node)).ToList();
        return down.Count == 0 ? [] :
        [
            .. from keyspace in metadata.Stored.Values
               where !keyspace.IsLeaderBased
               from table in keyspace.Tables.Values
               from node in Awaited(table, down)
               group node by (table.Keyspace, table.OwnerName) into held
               select new HeldSweep(held.Key.Keyspace, held.Key.OwnerName, [.. held.Distinct()]),
        ];
    }

    /// <summary>
    /// Returns the down members that the table's overdue sweeps wait for. An ordinary sweep needs only the replicas of its range. An early
    /// sweep needs all members, and so may a sweep by time, because all members vote on the time.
    /// </summary>
    private IEnumerable<NodeId> Awaited(TableSchema table, List<NodeId> down)
    {
        var rules = DeletionRules.Of(table, skewMax);
        var then = new CreationTime((cluster.Time.GetUtcNow() - DelayMax).ToUnixTimeMilliseconds());
        var due = rules.IsTimed ? rules.BoundsByTime(then).Horizon : (table.SweepsEarly ? rules.Early : rules).CutOf(then);
        return horizons.StatesOf(table.StorageId)
            .Where(one => one.State.Deletes.Horizon.CompareTo(due) < 0 && HasDataFromBefore(table.StorageId, one.Group, due))
            .SelectMany(one => rules.IsTimed || table.SweepsEarly ? down : down.Where(one.Group.Contains));
    }

    private bool HasDataFromBefore(StorageId table, ReplicaGroup group, CreationTime due) => group.Ranges
        .Select(span => KeyRange.OfTokens(table, span.Start, span.End))
        .SelectMany(range => leaves.Unswept(range.Lower, range.Upper, due.Milliseconds, LeavesMax))
        .Any(static leaf => leaf.Sum.OldestPurgeable != long.MinValue);
}

/// <summary>A table whose sweeps are overdue, and the members that are down and that they wait for.</summary>
public sealed record HeldSweep(string Keyspace, string Table, IReadOnlyList<NodeId> Awaited);
