using Coterie.Cluster;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Paxos;

/// <summary>
/// Transfers Paxos state to the new replicas of a moving range. It finishes every proposal that the current replicas have accepted, and
/// ensures that a majority of the new replicas know the latest commit. The outgoing replicas are then no longer needed. See
/// docs/decisions/0022-moving-ranges.md.
/// </summary>
/// <param name="areRowsHere">Whether this node has all rows of its incoming ranges, and has compared them since the last ring step.</param>
/// <param name="done">Called with the ring epoch for which the handover is complete.</param>
public sealed class PaxosHandover(
    ClusterContext cluster, PaxosCoordinators paxos, Func<bool> areRowsHere, Action<Epoch> done, ILogger<PaxosHandover> logger)
    : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>It must not exceed the longest write, which is how long a replica that has lost its votes abstains.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    protected override async Task RunAsync()
    {
        var last = Epoch.Zero;
        while (true)
        {
            await Task.Delay(cluster.Time.UntilNext(Interval), cluster.Time, Stopping);
            var ring = cluster.Metadata.Current.Ring;

            // Wait for the row comparison: after it, everything that a replica accepted before the last ring step is in its store.
            if (ring is { Change.Step: RingStep.Joint } && ring.Epoch > last && areRowsHere() && await TryFinishAsync(ring))
            {
                last = ring.Epoch;
                done(last);
            }
        }
    }

    private async Task<bool> TryFinishAsync(RingState ring)
    {
        try
        {
            var groups = cluster.Maps.MovingGroups().Where(group => group.Receiving.Contains(cluster.Self)).ToList();
            var heard = new List<NodeId>();
            foreach (var node in groups.SelectMany(static group => group.Nodes.Except(group.Joining)).Distinct().Order())
            {
                if (await RememberedPartitions.TryVisitAsync(
                    cluster.Messenger, node, partition => IsMoving(partition.Span, groups), one => FinishAsync(node, one), Stopping))
                {
                    heard.Add(node);
                }
            }

            return cluster.Metadata.Current.Ring.Epoch == ring.Epoch && groups.TrueForAll(group => group.Missing(cluster.Self, [.. heard], hasLost: false).IsEmpty);
        }
        catch (MalformedDataException exception)
        {
            CoordinatorLog.PaxosFailed(logger, exception);
            return false;
        }
    }

    private static bool IsMoving(ReadOnlySpan<byte> partition, List<ReplicaGroup> groups)
    {
        var token = DataKey.TokenOf(partition);
        return groups.Exists(group => group.Ranges.Any(range => range.Contains(token)));
    }

    /// <summary>Finishes the proposals that the node knows, among their own voters. Other data centres hand their own over.</summary>
    private async Task<bool> FinishAsync(NodeId node, ReadOnlyMemory<byte> partition)
    {
        var reply = await cluster.Messenger.AskAsync(node, Verb.PartitionRecall, partition.Span, MaxWait, Stopping);
        if (reply.Status is not (ReplyStatus.Ok or ReplyStatus.Incomplete))
        {
            return false;
        }

        var orders = PartitionOrders.Read(reply.Body).Separated();
        return await TryFinishOrderAsync(isLocal: false) && (cluster.IsFar(node) || await TryFinishOrderAsync(isLocal: true));

        async Task<bool> TryFinishOrderAsync(bool isLocal) =>
            orders.Of(isLocal) is { HasPending: false, Committed: null }
            || await paxos.Serial.TryFinishAsync(partition, isLocal, MaxWait);
    }
}
