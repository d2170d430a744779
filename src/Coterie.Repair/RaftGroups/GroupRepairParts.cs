using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Messages;
using Coterie.Model.Schema;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair.RaftGroups;

/// <summary>Reports the comparison of a Raft group in a repair run, as one part for each table and each other member.</summary>
internal sealed class GroupRepairParts
{
    private readonly Dictionary<(StorageId Table, NodeId Peer), RepairPart> _parts = [];
    private readonly NodeId _self;
    private readonly bool _isDry;

    public GroupRepairParts(RepairRun run, NodeId self, ReplicaGroup group, List<TableSchema> tables)
    {
        (_self, _isDry) = (self, run.DryRun);
        foreach (var table in tables)
        {
            foreach (var peer in group.Nodes.Remove(self))
            {
                var part = new RepairPart(table.Keyspace, table.Name, peer, new ExchangeFigures());
                _parts.Add((table.StorageId, peer), part);
                run.Add(part);
            }
        }
    }

    /// <summary>
    /// Adds a compared page to the report's figures. Digests do not say which rows differ, so the number of
    /// different rows is a lower bound.
    /// </summary>
    public void Count(TableSchema table, IReadOnlyDictionary<NodeId, PageDigest> digests)
    {
        foreach (var (part, own, other) in PairsOf(table, digests))
        {
            var isEqual = own.Hash == other.Hash;
            var different = isEqual ? 0 : Math.Max(1, Math.Abs((long)own.LiveRows - other.LiveRows));
            part.Figures.Count(1, rangesEqual: isEqual ? 1 : 0, rowsRead: (long)own.LiveRows + other.LiveRows, rowsDifferent: different);
        }
    }

    /// <summary>
    /// Counts a page's rows as sent for each member that was refilled. If this node was refilled, its rows are added to
    /// the figures of its first peer.
    /// </summary>
    public void CountSent(TableSchema table, IReadOnlyDictionary<NodeId, PageDigest> digests, ImmutableArray<NodeId> refilled)
    {
        foreach (var (index, (part, own, other)) in PairsOf(table, digests).Index())
        {
            var toSelf = index == 0 && refilled.Contains(_self) ? own.LiveRows : 0L;
            part.Figures.Count(rowsSent: toSelf + (refilled.Contains(part.Peer) ? other.LiveRows : 0));
        }
    }

    /// <param name="last">The result of the last pass.</param>
    public void End(MemberTally last, TimeSpan elapsed)
    {
        var differing = _isDry ? [] : last.Differing.Select(static table => table.StorageId).ToHashSet();
        var unmended = last.Outvoted.IsEmpty
            ? "the members of the Raft group have different rows, and no majority of them agrees"
            : $"the rows of {string.Join(" and ", last.Outvoted)} still differ from those of the majority";
        foreach (var ((table, peer), part) in _parts)
        {
            var missed = last.Missed.GetValueOrDefault(peer) ?? last.Missed.GetValueOrDefault(_self);
            (part.Failure, part.Elapsed, part.IsDone) = (missed ?? (differing.Contains(table) ? unmended : null), elapsed, true);
        }
    }

    public void Fail(string reason)
    {
        foreach (var part in _parts.Values)
        {
            (part.Failure, part.IsDone) = (reason, true);
        }
    }

    private IEnumerable<(RepairPart Part, PageDigest Own, PageDigest Other)> PairsOf(
        TableSchema table, IReadOnlyDictionary<NodeId, PageDigest> digests) =>
        from other in digests
        let part = _parts.GetValueOrDefault((table.StorageId, other.Key))
        where part is not null && digests.ContainsKey(_self)
        select (part, digests[_self], other.Value);
}
