using Coterie.Cluster;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Paxos;

/// <summary>A background loop that finishes pending Paxos proposals which their proposers have abandoned.</summary>
public sealed class ProposalFinisher(ClusterContext cluster, PaxosCoordinators paxos) : BackgroundLoop
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PendingAge = TimeSpan.FromSeconds(2);

    /// <summary>The number of partitions that are finished concurrently.</summary>
    private const int Concurrency = 32;

    private readonly PaxosReadCoordinator _paxos = paxos.Serial;
    private readonly TableIndex _tables = paxos.Tables;

    protected override async Task RunAsync()
    {
        while (!Stopping.IsCancellationRequested)
        {
            await CheckPendingAsync();
            await WaitAsync(cluster.Time.UntilNext(CheckInterval));
        }
    }

    private async Task CheckPendingAsync()
    {
        var (_, status, body) = await cluster.Messenger.AskAsync(cluster.Self, Verb.PartitionReview, [], ReplyTimeout, CancellationToken.None);
        if (status != ReplyStatus.Ok)
        {
            return;
        }

        foreach (var some in PartitionReview.Read(body).Partitions.Chunk(Concurrency))
        {
            await Task.WhenAll(some.Select(FinishAsync));
        }
    }

    private async Task FinishAsync(PendingPartition pending)
    {
        // Healthy replicas finish a proposal after staggered delays, in replica order, so that their ballots do not collide. There is no delay if a request is
        // waiting for the outcome.
        if (!Stopping.IsCancellationRequested && ReplicasOf(pending.Key.Span) is { } replicas
            && pending.Age > cluster.Distances.Wait(PendingAge, trips: 4, replicas.Nodes.AsSpan()) * (1 + PlaceAmongHealthy(replicas)))
        {
            await _paxos.TryFinishAsync(pending.Key, pending.IsLocal, ReplyTimeout);
        }
    }

    /// <summary>The partition's replicas; null if this node is no longer one of them.</summary>
    private ReplicaSet? ReplicasOf(ReadOnlySpan<byte> key) =>
        _tables.KeyspaceOf(DataKey.TableOf(key)) is { } keyspace
            && cluster.Maps.For(keyspace.Name)?.Lookup(DataKey.TokenOf(key)) is { } replicas
            && replicas.Contains(cluster.Self) ? replicas : null;

    private int PlaceAmongHealthy(ReplicaSet replicas)
    {
        var place = 0;
        foreach (var node in replicas.Nodes)
        {
            if (node == cluster.Self)
            {
                break;
            }

            place += cluster.Liveness.IsHealthy(node) ? 1 : 0;
        }

        return place;
    }
}
