using Coterie.Cluster.Clocks;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups;

/// <summary>Periodically sweeps the tombstones of this node's Raft groups, one group and table at a time.</summary>
public sealed class GroupSweeps(GroupMembers members, LeafSweep sweep, GroupSweepsParts parts, ILogger<GroupSweeps> logger) : BackgroundLoop
{
    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(parts.Interval, parts.Time, Stopping);
            await SweepAllAsync(parts.Metadata.Current);
        }
    }

    private async Task SweepAllAsync(ClusterMetadata metadata)
    {
        foreach (var keyspace in metadata.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased))
        {
            foreach (var group in parts.Maps.For(keyspace.Name)?.Groups ?? [])
            {
                foreach (var table in keyspace.Tables.Values)
                {
                    if (members.Find(group.Id)?.State.SweepPermits is { } ground && ground.TryGetPermit() is { } permit)
                    {
                        await TrySweepAsync(table, group, new AppliedRule(ground, permit, HorizonOf(table)));
                    }
                }
            }
        }
    }

    /// <summary>The table's horizon by the confirmed time. Cells that expired before it are removed; tombstones also need the sweep permit.</summary>
    private CreationTime HorizonOf(TableSchema table)
    {
        var rules = DeletionRules.Of(table, parts.ClockSkewMax);
        var now = new CreationTime(parts.Time.GetConfirmedNow().ToUnixTimeMilliseconds());
        return table.SweepsEarly ? rules.Early.CutOf(now) : rules.FloorOf(now);
    }

    private async Task TrySweepAsync(TableSchema table, ReplicaGroup group, AppliedRule rule)
    {
        try
        {
            foreach (var span in group.Ranges)
            {
                await sweep.SweepAsync(rule, KeyRange.OfTokens(table.StorageId, span.Start, span.End), Stopping);
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // Whatever the disk error, only this sweep fails. The next one is still tried.
            ReplicaLog.SweepFailed(logger, table.StorageId, exception);
        }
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
