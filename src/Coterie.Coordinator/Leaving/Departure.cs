using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Hints;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Leaving;

/// <summary>
/// The last part of a leave. Once this node has no ranges, it stops serving, hands its hints and batches to other members, and only then
/// proposes its own removal. See docs/decisions/0022-moving-ranges.md.
/// </summary>
/// <param name="isBusy">Whether a write is unanswered, or batches are still to be stored. Either can add hints or batches.</param>
public sealed class Departure(
    ClusterContext cluster, HintStore hints, BatchReplayer batches, Func<bool> isBusy, RingProposals proposals, RingOptions options)
    : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly HintHandover _hints = new(cluster, hints);

    /// <summary>When this node last had tokens, and so was known to drivers; null if it has had none since its start.</summary>
    private long? _listedAt;

    /// <summary>
    /// Hands over the remaining hints and batches when a removed node stops, and gives up after some seconds. Anything remains only if
    /// other nodes have removed this one with <c>coterie remove</c>.
    /// </summary>
    public async Task HandOverRestAsync()
    {
        cluster.Gate.IsClosed = true;
        var began = cluster.Time.GetTimestamp();
        while (!await TryHandOverAllAsync(CancellationToken.None) && cluster.Time.GetElapsedTime(began) < options.MaxWait)
        {
            await Task.Delay(Interval, cluster.Time);
        }
    }

    /// <summary>The gate closes once drivers have had time to notice that the node is gone, and opens if the leave is cancelled.</summary>
    /// <remarks>It also closes on a node that was declared dead. Its peers refuse it, so whatever it accepted would be lost.</remarks>
    /// <param name="isUnlisted">Whether drivers got this node's REMOVED_NODE event some seconds ago, or never knew the node.</param>
    internal static bool IsGateClosed(ClusterMetadata current, NodeId self, bool wasClosed, bool isUnlisted) =>
        current.Ring.Gone.Contains(self)
        || (current.Ring.Departing.Contains(self) ? wasClosed || isUnlisted : wasClosed && !current.Nodes.ContainsKey(self));

    protected override async Task RunAsync()
    {
        UpdateGate();
        while (true)
        {
            await Task.Delay(cluster.Time.UntilNext(Interval), cluster.Time, Stopping);
            UpdateGate();
            if (!cluster.Gate.IsClosed)
            {
                await HandOverUndeliverableAsync();
            }
            else if (cluster.Metadata.Current.Ring.Departing.Contains(cluster.Self) && await TryHandOverAllAsync(Stopping))
            {
                await proposals.TryAsync(new FinishLeaving(cluster.Self), Stopping);
            }
        }
    }

    /// <summary>Only this loop opens the gate, so the node accepts nothing between the handover and the outcome of its proposal.</summary>
    private void UpdateGate()
    {
        var current = cluster.Metadata.Current;
        var isUnlisted = _listedAt is not { } listed || cluster.Time.GetElapsedTime(listed) > options.MaxWait + Interval;
        cluster.Gate.IsClosed = IsGateClosed(current, cluster.Self, cluster.Gate.IsClosed, isUnlisted);
        _listedAt = current.Nodes.GetValueOrDefault(cluster.Self) is { Tokens.IsEmpty: false } ? cluster.Time.GetTimestamp() : _listedAt;
    }

    /// <summary>While the node leaves, hands over the hints for replicas that are down. The replay delivers the rest.</summary>
    private async Task HandOverUndeliverableAsync()
    {
        foreach (var waiting in cluster.IsLeaving ? hints.Waiting() : [])
        {
            if (!cluster.Liveness.IsAlive(waiting.Target))
            {
                await TryAllAsync(() => _hints.NextAsync(waiting.Target), Stopping);
            }
        }
    }

    /// <summary>Returns true once every readable batch and hint is durable on another member. The gate must be closed.</summary>
    private async Task<bool> TryHandOverAllAsync(CancellationToken cancellationToken)
    {
        if (isBusy() || hints.Storing > 0 || !await TryAllAsync(batches.HandOverNextAsync, cancellationToken)
            || await _hints.TargetsAsync() is not { } targets)
        {
            return false;
        }

        foreach (var target in targets)
        {
            if (!await TryAllAsync(() => _hints.NextAsync(target), cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    private static async Task<bool> TryAllAsync(Func<Task<HandoverStep>> next, CancellationToken cancellationToken)
    {
        HandoverStep step;
        while ((step = await next()) == HandoverStep.Advanced)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return step == HandoverStep.NoneLeft;
    }
}
