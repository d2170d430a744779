using Coterie.Cluster.Clocks;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups;

/// <summary>Periodically sweeps the tombstones of this node's Raft groups. Tables take turns of a few leaves each.</summary>
/// <remarks>A partition that has a partition or range deletion is swept within one turn, whatever its size.</remarks>
public sealed class GroupSweeps(GroupMembers members, LeafSweep sweep, GroupSweepsParts parts, ILogger<GroupSweeps> logger) : BackgroundLoop
{
    private const int LeavesPerTurn = 64;

    private readonly Queue<TableSweep> _waiting = [];

    protected override async Task RunAsync()
    {
        while (true)
        {
            if (_waiting.Count == 0)
            {
                await Task.Delay(parts.Interval, parts.Time, Stopping);
            }

            var begun = parts.Time.GetTimestamp();
            BeginRound(parts.Metadata.Current);
            while (parts.Time.GetElapsedTime(begun) < parts.Interval && _waiting.TryDequeue(out var next))
            {
                if (await TakeTurnAsync(next))
                {
                    _waiting.Enqueue(next);
                }
            }
        }
    }

    /// <summary>Queues a sweep of each table in each group, unless that of an earlier round is unfinished.</summary>
    private void BeginRound(ClusterMetadata metadata)
    {
        var unfinished = _waiting.Select(static waiting => (waiting.Table.StorageId, waiting.Group.Id)).ToHashSet();
        foreach (var keyspace in metadata.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased))
        {
            foreach (var group in parts.Maps.For(keyspace.Name)?.Groups.Where(group => members.Find(group.Id) is not null) ?? [])
            {
                foreach (var table in keyspace.Tables.Values.Where(table => !unfinished.Contains((table.StorageId, group.Id))))
                {
                    _waiting.Enqueue(new TableSweep(table, group, metadata));
                }
            }
        }
    }

    private AppliedRule? RuleOf(TableSweep turn) =>
        members.Find(turn.Group.Id)?.State.SweepPermits is { } permits && permits.TryGetPermit() is { } permit
            ? new AppliedRule(permits, permit, HorizonOf(turn.Table), () => ReferenceEquals(parts.Metadata.Current.Ring, turn.Basis.Ring))
            : null;

    /// <summary>The table's horizon by the confirmed time. Cells that expired before it are removed; tombstones also need the sweep permit.</summary>
    private CreationTime HorizonOf(TableSchema table)
    {
        var rules = DeletionRules.Of(table, parts.ClockSkewMax);
        var now = new CreationTime(parts.Time.GetConfirmedNow().ToUnixTimeMilliseconds());
        return table.SweepsEarly ? rules.Early.CutOf(now) : rules.FloorOf(now);
    }

    /// <summary>Sweeps the next leaves. Returns whether the sweep needs another turn.</summary>
    private async Task<bool> TakeTurnAsync(TableSweep turn)
    {
        if ((turn.Rule ??= RuleOf(turn)) is not { Limit.Horizon: var horizon } rule)
        {
            return false;
        }

        try
        {
            var leavesLeft = LeavesPerTurn;
            while (turn.Left.TryPop(out var range))
            {
                var leaves = sweep.Unswept(range, horizon, leavesLeft + 1);
                var end = leaves.Count > leavesLeft ? leaves[^2].End : null;
                leavesLeft -= leaves.Count;
                await sweep.SweepAsync(rule, range with { Upper = end ?? range.Upper }, Stopping);
                if (end is not null)
                {
                    turn.Left.Push(range with { Lower = end });
                }

                if (leavesLeft <= 0)
                {
                    // A rule stores its applied index when it begins. That must precede the next table's turn, or the index could fall.
                    await rule.BeginAsync();
                    return true;
                }
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // Whatever the disk error, only this sweep fails. The next one is still tried.
            ReplicaLog.SweepFailed(logger, turn.Table.StorageId, exception);
        }

        return false;
    }

    /// <param name="Basis">The metadata from which the table and the group's ranges were taken.</param>
    private sealed record TableSweep(TableSchema Table, ReplicaGroup Group, ClusterMetadata Basis)
    {
        /// <summary>Null before the first turn.</summary>
        public AppliedRule? Rule { get; set; }

        /// <summary>The ranges that are still to be swept, with the next one on top.</summary>
        public Stack<KeyRange> Left { get; } =
            new(Group.Ranges.Select(span => KeyRange.OfTokens(Table.StorageId, span.Start, span.End)).Reverse());
    }
}

public sealed record GroupSweepsParts
{
    public required IMetadataView Metadata { get; init; }

    public required ReplicaMaps Maps { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>How long to pause between two rounds.</summary>
    public required TimeSpan Interval { get; init; }

    public required TimeSpan ClockSkewMax { get; init; }
}
