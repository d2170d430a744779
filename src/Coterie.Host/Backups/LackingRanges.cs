using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Node;

namespace Coterie.Host.Backups;

/// <summary>Waits until this node's tables have the writes that it has acknowledged, and finds the ranges in which they may not.</summary>
internal sealed class LackingRanges(CoterieNode node, string datacenter, TimeProvider time)
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    public async Task<List<LackingRange>> FindAsync(CancellationToken cancellationToken)
    {
        var (undecided, behind) = (UndecidedAsync(node.Metadata, cancellationToken), BehindAsync(node.Metadata));
        return [.. Incomplete(node.Metadata), .. await undecided, .. await behind];
    }

    /// <summary>Returns the ranges whose data this node has lost and not yet recovered.</summary>
    private IEnumerable<LackingRange> Incomplete(ClusterMetadata metadata) =>
        from keyspace in metadata.Keyspaces.Values
        where !keyspace.IsLeaderBased
        from table in keyspace.Tables.Values
        from kept in node.Deletes?.Index.StatesOf(table.StorageId) ?? []
        where kept.State.Deletes.IsIncomplete
        from span in kept.Group.Ranges
        select new LackingRange(keyspace.Name, table.Name, span.Start.Value, span.End.Value);

    /// <summary>
    /// Waits for pending Paxos proposals to commit, and returns the ranges in which a proposal is still pending at the timeout. The wait is
    /// needed because a conditional write is acknowledged once all replicas have accepted it, just before it is written to their tables.
    /// </summary>
    private async Task<IEnumerable<LackingRange>> UndecidedAsync(ClusterMetadata metadata, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var left = node.PendingProposals?.PendingSince(began) ?? [];
        while (left.Count > 0 && time.GetElapsedTime(began) < CatchUpTimeout)
        {
            await Task.Delay(Pause, time, cancellationToken);
            left = node.PendingProposals?.PendingSince(began) ?? [];
        }

        return left.SelectMany(pending =>
            from keyspace in metadata.Keyspaces.Values
            from table in keyspace.Tables.Values
            where table.StorageId == pending.Table
            from range in ReplicaMap.Create(metadata, keyspace, datacenter).Ranges
            where pending.Token.Value > range.Start.Value && pending.Token.Value <= range.End.Value
            select new LackingRange(keyspace.Name, table.Name, range.Start.Value, range.End.Value)).Distinct();
    }

    /// <summary>
    /// Waits until this node has applied all committed Raft entries, and returns the ranges in which it cannot catch up. The wait is needed
    /// because a write is acknowledged before it is applied to the tables.
    /// </summary>
    private async Task<IEnumerable<LackingRange>> BehindAsync(ClusterMetadata metadata)
    {
        var closed = node.Groups.Where(static group => group.IsClosed).Select(static group => group.Group.Id).ToHashSet();
        var ranges = metadata.Keyspaces.Values.Where(static keyspace => keyspace.IsLeaderBased)
            .SelectMany(keyspace => ReplicaMap.Create(metadata, keyspace, datacenter).Ranges.Select(range => (keyspace.Name, Range: range)))
            .Where(one => one.Range.Replicas.Contains(node.Id)).ToList();
        var groups = ranges.Select(static one => one.Range.Replicas).DistinctBy(static members => members.Group).ToList();
        var caughtUp = await Task.WhenAll(groups.Select(members => node.CatchUpAsync(members, CatchUpTimeout)));
        closed.UnionWith(groups.Where((_, i) => !caughtUp[i]).Select(static members => members.Group));
        return ranges.Where(one => closed.Contains(one.Range.Replicas.Group))
            .Select(static one => new LackingRange(one.Name, null, one.Range.Start.Value, one.Range.End.Value));
    }
}
