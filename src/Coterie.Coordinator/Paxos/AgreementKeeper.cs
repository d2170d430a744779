using Coterie.Cluster;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Paxos;

/// <summary>Brings agreements to their end that whoever began them has left in doubt.</summary>
public sealed class AgreementKeeper : BackgroundLoop
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DoubtAge = TimeSpan.FromSeconds(2);

    /// <summary>Partitions.</summary>
    private const int AtOnce = 32;

    private readonly ClusterContext _cluster;
    private readonly AgreementReadCoordinator _agreements;
    private readonly TableIndex _tables;

    public AgreementKeeper(ClusterContext cluster, LeaderlessAgreement agreement)
    {
        _cluster = cluster;
        _agreements = agreement.Serial;
        _tables = new TableIndex(cluster.Metadata);
    }

    protected override async Task RunAsync()
    {
        while (!Stopping.IsCancellationRequested)
        {
            await LookAsync();
            await WaitAsync(_cluster.Time.UntilNext(LookInterval));
        }
    }

    private async Task LookAsync()
    {
        if (_cluster.Maps.Metadata.FormatLevel < PartitionState.Since)
        {
            return;
        }

        var (_, status, body) = await _cluster.Messenger.AskAsync(_cluster.Self, Verb.PartitionReview, [], ReplyTimeout, CancellationToken.None);
        if (status != ReplyStatus.Ok)
        {
            return;
        }

        foreach (var some in PartitionReview.Read(body).Partitions.Chunk(AtOnce))
        {
            await Task.WhenAll(some.Select(FinishAsync));
        }
    }

    private async Task FinishAsync(PartitionDoubt doubt)
    {
        // One replica after the other, beginning with the first that lives, so that they do not trip each other; unless somebody waits.
        if (!Stopping.IsCancellationRequested && ReplicasOf(doubt.Key.Span) is { } replicas && doubt.Age > DoubtAge * (1 + PlaceAmongAlive(replicas)))
        {
            await _agreements.TryFinishAsync(doubt.Key, doubt.IsLocal, ReplyTimeout);
        }
    }

    /// <summary>Null: this node keeps it no more.</summary>
    private ReplicaSet? ReplicasOf(ReadOnlySpan<byte> key) =>
        _tables.KeyspaceOf(DataKey.TableOf(key)) is { } keyspace && _cluster.Maps.For(keyspace.Name)?.Lookup(DataKey.TokenOf(key)) is { } replicas && replicas.Contains(_cluster.Self) ? replicas : null;

    private int PlaceAmongAlive(ReplicaSet replicas)
    {
        var place = 0;
        foreach (var node in replicas.Nodes)
        {
            if (node == _cluster.Self)
            {
                break;
            }

            place += _cluster.Liveness.IsAlive(node) ? 1 : 0;
        }

        return place;
    }
}
