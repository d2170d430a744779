using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Paxos;

/// <summary>Brings agreements to their end that whoever began them has left in doubt.</summary>
public sealed class AgreementKeeper : IAsyncDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DoubtAge = TimeSpan.FromSeconds(2);

    /// <summary>Partitions.</summary>
    private const int AtOnce = 32;

    private readonly IMessenger _messenger;
    private readonly ReplicaMaps _maps;
    private readonly ILiveness _liveness;
    private readonly NodeId _self;
    private readonly AgreementReadCoordinator _agreements;
    private readonly TableIndex _tables;
    private readonly RepeatedWork _work;

    public AgreementKeeper(
        IMessenger messenger, IMetadataView metadata, ReplicaMaps maps, ILiveness liveness, TimeProvider time, NodeId self, LeaderlessAgreement agreement, ILogger<AgreementKeeper> logger)
    {
        _messenger = messenger;
        _maps = maps;
        _liveness = liveness;
        _self = self;
        _agreements = agreement.Reads;
        _tables = new TableIndex(metadata);
        _work = new RepeatedWork(time, LookInterval, LookAsync, exception => CoordinatorLog.AgreementsFailed(logger, exception));
    }

    /// <summary>Starts the loop on the caller's scheduler.</summary>
    public void Start() => _work.Start();

    /// <summary>Somebody waits for the end of one.</summary>
    public void Hurry() => _work.Hurry();

    public ValueTask DisposeAsync() => _work.DisposeAsync();

    private async Task LookAsync()
    {
        if (_maps.Metadata.FormatLevel < PartitionState.Since)
        {
            return;
        }

        var (_, status, body) = await _messenger.AskAsync(_self, Verb.PartitionReview, [], ReplyTimeout, CancellationToken.None);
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
        if (!_work.IsStopping && ReplicasOf(doubt.Key.Span) is { } replicas && doubt.Age > DoubtAge * (1 + PlaceAmongAlive(replicas)))
        {
            await _agreements.TryFinishAsync(doubt.Key, doubt.IsLocal, ReplyTimeout);
        }
    }

    /// <summary>Null: this node keeps it no more.</summary>
    private ReplicaSet? ReplicasOf(ReadOnlySpan<byte> key) =>
        _tables.KeyspaceOf(DataKey.TableOf(key)) is { } keyspace && _maps.For(keyspace.Name)?.Lookup(DataKey.TokenOf(key)) is { } replicas && replicas.Contains(_self) ? replicas : null;

    private int PlaceAmongAlive(ReplicaSet replicas)
    {
        var place = 0;
        foreach (var node in replicas.Nodes)
        {
            if (node == _self)
            {
                break;
            }

            place += _liveness.IsAlive(node) ? 1 : 0;
        }

        return place;
    }
}
