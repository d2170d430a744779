using Coterie.Backups.Context;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Replica.Tables;

namespace Coterie.Node.Runtime;

/// <summary>This node's replica, as a backup uses it.</summary>
internal sealed class BackedUpReplica(NodeContext node, ClusterContext cluster, ReplicaRuntime replica, CoordinatorRuntime coordinator)
    : IBackedUpReplica
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private string Datacenter => node.Options.Datacenter;

    public void HoldSweeps(TimeSpan maxWait) => replica.AntiEntropy.Sweeps.Hold(maxWait);

    public bool ReleaseSweeps()
    {
        var wasHeld = replica.AntiEntropy.Sweeps.IsHeld;
        replica.AntiEntropy.Sweeps.Release();
        return wasHeld;
    }

    public WriteTimestamp StampCeilingOf(StorageId table) => node.Stamps.GreatestOf(table);

    public async Task<(string Checkpoint, List<LackingRange> Lacks)> CopyAsync(
        Func<Task<string>> makeCheckpoint, bool isOfDatacenter, CancellationToken cancellationToken)
    {
        var (metadata, completions) = (cluster.Metadata.Current, replica.MemberStates.Completions);
        var ranges = RaftRanges(metadata);
        var undecided = UndecidedAsync(metadata, isOfDatacenter, cancellationToken);
        var behind = BehindAsync(metadata, ranges, isOfDatacenter);
        List<LackingRange> lacks = [.. Incomplete(metadata), .. await undecided, .. await behind];
        var checkpoint = await makeCheckpoint();

        // A Raft member removes its rows to fetch them again, which can begin at any moment.
        var closed =
            from one in ranges
            where !replica.MemberStates.IsCompleteSince(one.Range.Replicas.Group, completions)
            select new LackingRange(one.Keyspace, null, one.Range.Start.Value, one.Range.End.Value);
        return (checkpoint, [.. closed.Concat(lacks).Distinct()]);
    }

    /// <summary>Returns this node's ranges in leader-based keyspaces.</summary>
    private List<(string Keyspace, TokenRange Range)> RaftRanges(ClusterMetadata metadata) =>
    [
        .. from keyspace in metadata.Keyspaces.Values
           where keyspace.IsLeaderBased
           from range in ReplicaMap.Create(metadata, keyspace, Datacenter).Ranges
           where range.Replicas.Contains(cluster.Self)
           select (keyspace.Name, range),
    ];

    /// <summary>Returns the leaderless ranges whose rows this node has lost or newly gained, and not yet received.</summary>
    private IEnumerable<LackingRange> Incomplete(ClusterMetadata metadata) =>
        from lacking in replica.Ranges.Held()
        where lacking is { IsLeaderBased: false, State: not RangeState.Complete }
        join table in metadata.Keyspaces.Values.SelectMany(static one => one.Tables.Values) on lacking.Table equals table.StorageId
        from span in lacking.Group.Ranges
        select new LackingRange(table.Keyspace, table.Name, span.Start.Value, span.End.Value);

    /// <summary>
    /// Waits for pending Paxos proposals to commit, and returns the ranges in which a proposal is still pending at the timeout. The wait is
    /// needed because a conditional write is acknowledged once all replicas have accepted it, just before it is written to their tables.
    /// </summary>
    private async Task<IEnumerable<LackingRange>> UndecidedAsync(
        ClusterMetadata metadata, bool isOfDatacenter, CancellationToken cancellationToken)
    {
        var began = node.Time.GetTimestamp();
        var left = replica.PendingProposals.PendingSince(began, isOfDatacenter);
        while (left.Count > 0 && node.Time.GetElapsedTime(began) < CatchUpTimeout)
        {
            await Task.Delay(Pause, node.Time, cancellationToken);
            left = replica.PendingProposals.PendingSince(began, isOfDatacenter);
        }

        return left.SelectMany(pending =>
            from keyspace in metadata.Keyspaces.Values
            from table in keyspace.Tables.Values
            where table.StorageId == pending.Table
            from range in ReplicaMap.Create(metadata, keyspace, Datacenter).Ranges
            where pending.Token.Value > range.Start.Value && pending.Token.Value <= range.End.Value
            select new LackingRange(keyspace.Name, table.Name, range.Start.Value, range.End.Value)).Distinct();
    }

    /// <summary>
    /// Waits until this node has applied all committed Raft entries, and returns the ranges in which it cannot catch up. The wait is needed
    /// because a write is acknowledged before it is applied to the tables.
    /// </summary>
    private async Task<IEnumerable<LackingRange>> BehindAsync(
        ClusterMetadata metadata, List<(string Keyspace, TokenRange Range)> ranges, bool isOfDatacenter)
    {
        var groups = ranges.Select(static one => one.Range.Replicas).DistinctBy(static members => members.Group).ToList();

        // In a backup of one data centre, do not wait for a group whose majority is unreachable in other data centres. Back up the entries
        // that this node has applied, and report the index of the last one.
        var isWorking = isOfDatacenter && MemberMajority.IsSeenBeside(cluster.Self, metadata, cluster.Liveness);
        var lastEntries = replica.Groups.Status()
            .Where(status => isWorking && !status.IsClosed && groups.Exists(one => one.Group == status.Group.Id && IsCutOff(one)))
            .ToDictionary(static status => status.Group.Id, static status => (long?)status.Applied);
        groups.RemoveAll(members => lastEntries.ContainsKey(members.Group));
        var caughtUp = await Task.WhenAll(
            groups.Select(members => coordinator.Members.ConfirmAsync(members, cluster.Self, CatchUpTimeout)));
        var behind = groups.Where((_, i) => !caughtUp[i]).Select(static members => members.Group).ToHashSet();
        return
            from one in ranges
            let lastEntry = lastEntries.GetValueOrDefault(one.Range.Replicas.Group)
            where lastEntry is not null || behind.Contains(one.Range.Replicas.Group)
            select new LackingRange(one.Keyspace, null, one.Range.Start.Value, one.Range.End.Value) { LastEntry = lastEntry };
    }

    private bool IsCutOff(ReplicaSet members) =>
        members.Nodes.Count(member => cluster.IsFar(member) && !cluster.Liveness.IsAlive(member)) > members.Count - members.Majority;
}
