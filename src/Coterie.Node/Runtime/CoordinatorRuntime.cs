using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Counters;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Paxos;
using Coterie.Coordinator.RaftGroups;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Time;
using Coterie.Server;

namespace Coterie.Node.Runtime;

/// <summary>
/// What this node does for clients with all replicas: reads, writes and batches; and what it does by itself about writes that others have missed or left unfinished: the hints
/// and the loops that see to them.
/// </summary>
internal sealed class CoordinatorRuntime : IAsyncDisposable
{
    private readonly HintReplayer _hintReplayer;
    private readonly HintHandover _hintHandover;
    private readonly BatchReplayer _batchReplayer;
    private readonly AgreementKeeper _agreements;
    private readonly AgreementHandover _handover;
    private readonly ReadCoordinator _reads;
    private readonly WriteCoordinator _writes;

    private CoordinatorRuntime(NodeContext node, ClusterRuntime cluster, ReplicaRuntime replica, HybridClock clock, HintKeeper hints)
    {
        var (messenger, metadata, maps, liveness, self) = (cluster.Messenger, cluster.Metadata, cluster.Maps, cluster.Liveness, cluster.Self);
        var (options, counters) = (node.Options, node.Counters.Coordinator);
        Hints = hints;
        _hintReplayer = new HintReplayer(messenger, metadata, maps, liveness, hints, node.Time, self, node.CreateLogger<HintReplayer>());
        _hintHandover = new HintHandover(messenger, metadata, liveness, hints, node.Time, self, node.Parts.Ids);
        replica.Progress.KeepsForOthers = () => _hintHandover.IsAwaited;
        _batchReplayer = new BatchReplayer(
            messenger, metadata, maps, liveness, hints, node.Time, self, options.Timeouts.Write, node.CreateLogger<BatchReplayer>());
        _reads = new ReadCoordinator(
            messenger, metadata, maps, liveness, node.Time, self, counters, options.Coordinator, node.CreateLogger<ReadCoordinator>(), cluster.CatchUpAsync);
        _writes = new WriteCoordinator(messenger, maps, liveness, hints, node.Time, self, counters, options.Coordinator, cluster.CatchUpAsync);
        var lines = new RivalLines(messenger, maps, liveness, node.Time, options.Coordinator);
        var agreement = new LeaderlessAgreement(messenger, metadata, maps, liveness, node.Time, self, node.Parts.Ids, node.NextRandom(), counters, _reads, _writes, lines);
        _agreements = new AgreementKeeper(messenger, metadata, maps, liveness, node.Time, self, agreement, node.CreateLogger<AgreementKeeper>());
        replica.Doubts.Awaited += _agreements.Hurry;
        _handover = new AgreementHandover(
            messenger, metadata, maps, node.Time, self, agreement, () => replica.Deletes.Index.Receiving().Unready == 0, replica.Progress.AgreementsAreKnown, node.CreateLogger<AgreementHandover>());
        var counting = new CounterCoordinator(messenger, maps, liveness, node.Time, self, options.Coordinator, _writes, cluster.CatchUpAsync);
        replica.Counts.Set(new CountHandler(
            new CountingParts(messenger, metadata, _writes, agreement.Writes, clock, node.Time, self, replica.Counting.Of, maps, options.Coordinator, node.CreateLogger<CountHandler>())));
        var coordinators = new LeaderCoordinators(messenger, maps, liveness, replica.Groups, node.Time, self, node.Parts.Ids, counters, options.Leaders, _reads, counting, agreement, lines, cluster.CatchUpAsync);
        Truncations = new Truncations(metadata, cluster.CatchUpAsync);
        Members = coordinators.Members;
        (Reads, Writes, ConditionalWrites) = (coordinators.Reads, coordinators.Writes, coordinators.ConditionalWrites);
        Retry = new TruncationRetry(Reads, Writes, Truncations);
        Batches = new BatchCoordinator(messenger, metadata, maps, liveness, Retry, hints, self, node.Parts.Ids);
    }

    /// <summary>What is kept here for replicas that missed it.</summary>
    public HintKeeper Hints { get; }

    /// <summary>Of leader-based groups.</summary>
    public MemberCatchUp Members { get; }

    /// <summary>Of all keyspaces, leader-based or not.</summary>
    public IReadCoordinator Reads { get; }

    /// <summary>The same.</summary>
    public IWriteCoordinator Writes { get; }

    public IConditionalWriteCoordinator ConditionalWrites { get; }

    /// <summary>Reads and writes once more, if they have met a TRUNCATE.</summary>
    public TruncationRetry Retry { get; }

    public Truncations Truncations { get; }

    public IBatchCoordinator Batches { get; }

    /// <summary>Counts the hints that are kept here, then begins to give them back.</summary>
    /// <exception cref="IOException">The store does not tell.</exception>
    public static async Task<CoordinatorRuntime> StartAsync(NodeContext node, ClusterRuntime cluster, ReplicaRuntime replica, HybridClock clock, CancellationToken cancellationToken)
    {
        var hints = new HintKeeper(cluster.Messenger, cluster.Liveness, node.Time, cluster.Self, node.Options.Hints, node.Counters.Hints);
        await hints.LoadAsync(node.Options.HintsLoadTimeout);
        cancellationToken.ThrowIfCancellationRequested();
        var runtime = new CoordinatorRuntime(node, cluster, replica, clock, hints);
        runtime._hintReplayer.Start();
        node.Start(runtime._hintHandover);
        runtime._batchReplayer.Start();
        runtime._agreements.Start();
        node.Start(runtime._handover);
        return runtime;
    }

    /// <summary>This node is no member any more: others have what it keeps for them, if they take it soon.</summary>
    public Task HandOverAsync() => Task.WhenAll(_hintHandover.EndAsync(), _batchReplayer.HandOverAsync());

    public async ValueTask DisposeAsync()
    {
        await _handover.DisposeAsync();
        await _agreements.DisposeAsync();
        await _batchReplayer.DisposeAsync();
        await _hintHandover.DisposeAsync();
        await _hintReplayer.DisposeAsync();
        Hints.Dispose();
        await _reads.DisposeAsync();
        _writes.Dispose();
    }
}
