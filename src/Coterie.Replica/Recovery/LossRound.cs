using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Schema;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Recovery;

/// <summary>The decisions of one round of the <see cref="LossReporter"/>. It does no I/O.</summary>
internal sealed class LossRound(ClusterMetadata metadata, NodeId self)
{
    /// <summary>The losses that the cluster has not recorded yet.</summary>
    public List<RangeLoss> Added { get; } = [];

    /// <summary>Notes what must be recorded of a leaderless range. Returns how its state changes; null if it stays.</summary>
    /// <param name="trustsRecords">False until the metadata has the loss of this node's store, which ends earlier acceptances.</param>
    public Func<GroupState, GroupState>? Follow(StorageId table, ReplicaGroup group, GroupState state, bool trustsRecords)
    {
        if (state.RangeStateOf(group, self) == RangeState.Lost && trustsRecords)
        {
            if (metadata.HasLoss(LossKind.Accepted, table, group.Present))
            {
                return now => now.RangeStateOf(group, self) == RangeState.Lost ? now.Completed(group) : now;
            }

            AddLost(group, [table]);
        }

        if (state.Deletes.IsIncomplete || state.Lacking.IsEmpty)
        {
            return null;
        }

        ImmutableSortedSet<NodeId> lacking = [.. state.Lacking.Intersect(group.Present)];
        var isRecorded = trustsRecords
            && (metadata.HasLoss(LossKind.Quorum, table, lacking)
                || (!state.HasMetDamage && metadata.HasLoss(LossKind.Accepted, table, lacking)));
        if (isRecorded || !IsQuorum(table, group, lacking))
        {
            return static now => now.Deletes.IsIncomplete ? now : now with { Lacking = [], HasMetDamage = false };
        }

        Added.Add(new RangeLoss(LossKind.Quorum, lacking, [table.Value]));
        return null;
    }

    /// <summary>Whether this node's lost store is no longer awaited: all ranges are back, or a table in use goes on without it.</summary>
    public bool EndsStandIn(List<HeldRange> held) =>
        held.TrueForAll(static range => range.State is RangeState.Complete or RangeState.Filling)
        || held.Exists(range => range.State == RangeState.Lost && metadata.TablesInUse.Any(table => table.StorageId == range.Table)
            && metadata.HasLoss(LossKind.Accepted, range.Table, range.Group.Present));

    /// <summary>Notes a Raft group that has lost its rows. All its tables fail, also new ones, since they share its log.</summary>
    public void FollowLostGroup(ReplicaGroup group, IEnumerable<StorageId> tables) => AddLost(
        group, tables.Where(table => !metadata.HasLoss(LossKind.Accepted, table, group.Present)));

    /// <summary>The parts of the records of lost ranges in which all of this node's copies are complete again.</summary>
    /// <param name="unled">The Raft groups without a leader. Stores that are put back need the records in order to vote.</param>
    public IEnumerable<RangeLoss> Ended(List<HeldRange> held, HashSet<GroupId> unled)
    {
        var incomplete = held.Where(range => range.State != RangeState.Complete || (range.IsLeaderBased && unled.Contains(range.Group.Id)))
            .ToLookup(static range => range.Table.Value);
        return
            from loss in metadata.Losses
            where loss.Kind == LossKind.AllCopies && (loss.Reporter == self || loss.Nodes.Contains(self))
            let tables = loss.Tables.Where(table => !incomplete[table].Any(range => loss.Nodes.IsSupersetOf(range.Group.Present))).ToList()
            where tables.Count > 0
            select loss with { Tables = [.. tables] };
    }

    private void AddLost(ReplicaGroup group, IEnumerable<StorageId> tables)
    {
        var own = metadata.Losses.Where(loss => loss.Kind == LossKind.AllCopies && loss.Reporter == self);
        Added.AddRange(
            from table in tables
            where !own.Any(loss => loss.Covers(table, @group.Present))
            select new RangeLoss(LossKind.AllCopies, [.. @group.Present], [table.Value]) { Reporter = self });
    }

    /// <summary>Whether these replicas could acknowledge a write at QUORUM without the others, or one at LOCAL_QUORUM.</summary>
    private bool IsQuorum(StorageId table, ReplicaGroup group, ImmutableSortedSet<NodeId> lacking)
    {
        var keyspace = metadata.Stored.Values.FirstOrDefault(one => one.Tables.Values.Any(schema => schema.StorageId == table));
        var datacenters = keyspace?.Replication is NetworkTopologyStrategy
            ? group.Present.GroupBy(node => metadata.Nodes.GetValueOrDefault(node)?.Datacenter)
            : [];
        return IsMajorityOf(group.Present) || datacenters.Any(IsMajorityOf);

        bool IsMajorityOf(IEnumerable<NodeId> replicas) => replicas.Count(lacking.Contains) >= ReplicaCounts.Majority(replicas.Count());
    }
}
