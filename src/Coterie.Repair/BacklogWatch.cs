using System.Buffers.Binary;
using Coterie.Cluster;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Repair;

/// <summary>
/// Asks all members for their oldest hint, batch or proposal, and allows an early exchange only if its floor would refuse none of them.
/// See docs/decisions/0038-expired-data.md.
/// </summary>
public sealed class BacklogWatch(ClusterContext cluster, TimeSpan skewMax) : BackgroundLoop
{
    /// <summary>Two polls and their timeouts fit into the minimum grace period, after which an early floor passes them.</summary>
    private static readonly TimeSpan Interval = DeletionRules.GraceMin / 4;

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>No member will replay a mutation that was created before this time, in Unix milliseconds. Zero if unknown.</summary>
    private long _clearBefore;

    /// <summary>The rules for an exchange that begins at the given time.</summary>
    public DeletionRules RulesOf(TableSchema table, CreationTime begun)
    {
        var rules = DeletionRules.Of(table, skewMax);
        return table.SweepsEarly && rules.Early.FloorOf(begun).Milliseconds < Volatile.Read(ref _clearBefore) ? rules.Early : rules;
    }

    protected override async Task RunAsync()
    {
        var previous = 0L;
        while (true)
        {
            await Task.Delay(Interval, cluster.Time, Stopping);

            // One poll could miss a batch that moves between members, or that a coordinator is about to store after a long pause.
            var latest = IsNeeded() ? await PollAsync() : 0;
            Volatile.Write(ref _clearBefore, Math.Min(previous, latest));
            previous = latest;
        }
    }

    private bool IsNeeded() => cluster.Metadata.Current.Stored.Values
        .Any(static keyspace => !keyspace.IsLeaderBased && keyspace.Tables.Values.Any(static table => table.SweepsEarly));

    private async Task<long> PollAsync()
    {
        // A write that is created after the poll may be dated by a clock that is behind.
        var oldest = cluster.Time.GetConfirmedNow().ToUnixTimeMilliseconds() - (long)skewMax.TotalMilliseconds;
        var metadata = cluster.Metadata.Current;
        foreach (var answer in metadata.Nodes.Keys.Except(metadata.Ring.Gone).Select(AskAsync).ToList())
        {
            oldest = Math.Min(oldest, await answer);
        }

        return oldest;
    }

    /// <summary>A member that does not answer may hold a batch of any age.</summary>
    private async Task<long> AskAsync(NodeId member)
    {
        var (_, status, body) = await cluster.Messenger.AskAsync(member, Verb.Backlog, [], ReplyTimeout, Stopping);
        return status == ReplyStatus.Ok && BinaryPrimitives.TryReadInt64BigEndian(body, out var oldest) ? oldest : 0;
    }
}
