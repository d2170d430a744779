using System.Buffers.Binary;
using Coterie.Cluster;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Repair;

/// <summary>
/// Polls all members for their oldest hint, logged batch or proposal, to decide whether an early exchange is safe. An early exchange uses
/// the minimum grace period, and is allowed only if its floor would refuse none of those writes. See docs/decisions/0038-expired-data.md.
/// </summary>
public sealed class BacklogWatch(ClusterContext cluster, TimeSpan skewMax) : BackgroundLoop
{
    /// <summary>
    /// The pause between polls. Two polls and their timeouts must fit into the minimum grace period, because after that time the floor of
    /// an early exchange is later than their results.
    /// </summary>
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

            // Use the earlier result of the last two polls. A single poll could miss a batch that moves between members, or that a
            // coordinator is about to store after a long pause.
            var latest = IsNeeded() ? await PollAsync() : 0;
            Volatile.Write(ref _clearBefore, Math.Min(previous, latest));
            previous = latest;
        }
    }

    private bool IsNeeded() => cluster.Metadata.Current.Stored.Values
        .Any(static keyspace => !keyspace.IsLeaderBased && keyspace.Tables.Values.Any(static table => table.SweepsEarly));

    private async Task<long> PollAsync()
    {
        // Start from the present minus the maximum clock skew, because a write that is created after the poll may get its creation
        // time from a clock that is behind.
        var oldest = cluster.Time.GetConfirmedNow().ToUnixTimeMilliseconds() - (long)skewMax.TotalMilliseconds;
        var metadata = cluster.Metadata.Current;
        foreach (var answer in metadata.Nodes.Keys.Except(metadata.Ring.Gone).Select(AskAsync).ToList())
        {
            oldest = Math.Min(oldest, await answer);
        }

        return oldest;
    }

    /// <summary>
    /// Returns the creation time of the member's oldest hint, batch or proposal. Returns 0 if the member does not answer, because it
    /// may then hold a batch of any age.
    /// </summary>
    private async Task<long> AskAsync(NodeId member)
    {
        var (_, status, body) = await cluster.Messenger.AskAsync(member, Verb.Backlog, [], ReplyTimeout, Stopping);
        return status == ReplyStatus.Ok && BinaryPrimitives.TryReadInt64BigEndian(body, out var oldest) ? oldest : 0;
    }
}
