using System.Collections.Immutable;
using Coterie.Cluster;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Threading;
using Coterie.Replica.Completeness;
using Coterie.Replica.Damage;
using Coterie.Replica.Deletes;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Stores;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Recovery;

/// <summary>
/// Keeps the cluster's records of lost copies in step with what this node has found, and resumes the ranges whose loss is accepted. Each
/// round starts from the present states, so it needs no memory. See docs/decisions/0056-lost-ranges.md.
/// </summary>
public sealed class LossReporter(
    ClusterContext cluster, MetadataService log, RangeStates ranges, Horizons horizons, GroupMembers members, OldStoreWatch store,
    UnreadableLosses unreadable) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    public override ValueTask DisposeAsync()
    {
        log.Changed -= OnMetadata;
        unreadable.Found -= Signal;
        return base.DisposeAsync();
    }

    protected override async Task RunAsync()
    {
        log.Changed -= OnMetadata;
        log.Changed += OnMetadata;
        unreadable.Found -= Signal;
        unreadable.Found += Signal;
        while (!Stopping.IsCancellationRequested)
        {
            await WaitAsync(await TryReportAsync() ? null : Interval);
        }
    }

    /// <summary>Joins the records that differ only in their tables, which keeps an entry small however many tables there are.</summary>
    private static ImmutableArray<RangeLoss> Joined(IEnumerable<RangeLoss> losses) =>
    [
        .. losses.GroupBy(static loss => loss with { Tables = [] })
            .Select(static same => same.Key with { Tables = [.. same.SelectMany(static loss => loss.Tables)] }),
    ];

    private void OnMetadata(ClusterMetadata before, ClusterMetadata after) => Signal();

    /// <returns>Whether nothing is left to do until the metadata changes.</returns>
    private async Task<bool> TryReportAsync()
    {
        // The metadata is read after the votes, because the entry that records the loss of this store ends earlier acceptances.
        var (isRecorded, metadata) = (log.HasRecoveredVotes, log.Current);
        if (metadata.FormatLevel < RangeLoss.Since)
        {
            return true;
        }

        var (held, entries) = (ranges.Held(), horizons.Index.Members());
        var round = new LossRound(metadata, cluster.Self);
        round.Added.AddRange(unreadable.Unrecorded(metadata));
        try
        {
            // This comes first, because the lost store must not return once its ranges have gone on without it.
            if (isRecorded && horizons.Exchanges.IsStandIn() && round.EndsStandIn(held) && !await store.TryEndStandInAsync(Stopping))
            {
                return false;
            }

            var changed = new List<Task>();
            foreach (var entry in entries)
            {
                if (round.Follow(entry.Table, entry.Group, entry.State, isRecorded) is { } change)
                {
                    changed.Add(horizons.ChangeAsync(entry, change));
                }
            }

            await Tasks.AllAsync(changed);
            if (isRecorded)
            {
                await ReportAsync(metadata, round, held);
            }
        }
        catch (Exception exception) when (exception is IOException or MetadataUnavailableException)
        {
            // The disk is full or most voters are down, which is reported elsewhere.
            return false;
        }

        return isRecorded && held.TrueForAll(static range => range.State == RangeState.Complete)
            && entries.TrueForAll(static entry => entry.State.Lacking.IsEmpty) && round.Added.Count == 0
            && !metadata.Losses.Any(loss => loss.Kind == LossKind.AllCopies && loss.Nodes.Contains(cluster.Self));
    }

    private async Task ReportAsync(ClusterMetadata metadata, LossRound round, List<HeldRange> held)
    {
        var (givenUp, statuses) = (new List<GroupSource>(), members.Status());
        foreach (var member in statuses.Where(static member => member.Loss != GroupLoss.None))
        {
            var own = held.FindAll(range => range.IsLeaderBased && range.Group.Id == member.Group.Id);
            if (member.Loss == GroupLoss.Rows)
            {
                round.FollowLostGroup(member.Group, own.Select(static range => range.Table));
            }
            else if ((metadata.Ring.Leaders ?? LeaderLayout.Of(metadata)).Groups.GetValueOrDefault(member.Group.Id) is { } roster
                && roster.MemberIdOf(cluster.Self) == member.MemberId)
            {
                // The member id shows that the group has not restarted since this member's verdict.
                var term = (roster.Restart?.Term ?? 0) + LostGroups.TermsAhead;
                givenUp.Add(new GroupSource(member.Group.Id, cluster.Self, horizons.LastLoss, term, HasCopy: false));
            }
        }

        var unled = statuses.Where(static member => member.Leader is null).Select(static member => member.Group.Id).ToHashSet();
        var losses = new ChangeLosses(Joined(round.Added), [.. round.Ended(held, unled)]);
        MetadataChange? change = givenUp.Count > 0 ? new RestartGroups(metadata.Epoch, [.. givenUp], [])
            : losses is { Added.IsEmpty: true, Ended.IsEmpty: true } ? null
            : losses;

        // An entry that has no effect would only wake this loop again.
        if (change is not null && MetadataTransition.Apply(log.Current, change).Changed)
        {
            await log.ChangeAsync(change, Stopping);
        }
    }
}
