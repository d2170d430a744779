using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Contention;
using Coterie.Coordinator.Counters;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Leaving;
using Coterie.Coordinator.Paxos;
using Coterie.Coordinator.RaftGroups;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Time;

namespace Coterie.Node.Runtime;

/// <summary>
/// Wires a node's coordinator role: reads, writes and batches for clients, and the background loops that deliver hints and finish
/// interrupted batches and Paxos proposals.
/// </summary>
internal sealed class CoordinatorRuntime : IAsyncDisposable
{
    private readonly HintReplayer _hintReplayer;
    private readonly Departure _departure;
    private readonly BatchReplayer _batchReplayer;
    private readonly ProposalFinisher _paxos;
    private readonly PaxosHandover _handover;
    private readonly ReadCoordinator _reads;
    private readonly WriteCoordinator _writes;

    private CoordinatorRuntime(NodeContext node, ClusterRuntime cluster, ReplicaRuntime replica, HybridClock clock, HintStore hints)
    {
        var (context, options, counters) = (cluster.Context, node.Options, node.Counters.Coordinator);
        Hints = hints;
        _hintReplayer = new HintReplayer(context, hints, node.CreateLogger<HintReplayer>());
        replica.Backlog.Set(new BacklogHandler(replica.Batches.OldestCreated, replica.PendingProposals.OldestCreated, hints));
        _batchReplayer = new BatchReplayer(
            context, hints, options.Timeouts.Write, () => replica.Batches.Held, node.CreateLogger<BatchReplayer>());
        _reads = new ReadCoordinator(context, counters, options.Coordinator, node.CreateLogger<ReadCoordinator>());
        _writes = new WriteCoordinator(context, hints, counters, options.Coordinator);
        replica.Relays.Set(new RelayHandler(context.Messenger, context.Liveness, context.Time));
        _departure = new Departure(
            context, hints, _batchReplayer, () => _writes.Unanswered > 0 || replica.ExpectsBatches, cluster.Proposals, options.Ring);
        var queues = new WaitQueues(context, options.Coordinator);
        var paxos = new PaxosCoordinators(context, node.NextRandom(), counters, _reads, _writes, queues);
        _paxos = new ProposalFinisher(context, paxos);
        replica.PendingProposals.Awaited += _paxos.Signal;
        _handover = new PaxosHandover(
            context, paxos, () => replica.Ranges.Receiving().Unready == 0, replica.Progress.PaxosIsHandedOver,
            node.CreateLogger<PaxosHandover>());
        replica.Counts.Set(new CountHandler(new CountingParts(
            context, _reads, _writes, paxos.Writes, clock, replica.Counting.Of, options.Coordinator, node.CreateLogger<CountHandler>())));
        var raft = new RaftCoordinators(context, replica.Groups, counters, options.Leaders, _reads, queues);
        var leaderless = new Coordinators(_reads, _writes, paxos.Writes);
        Router = new RequestRouter(context, leaderless, raft.All, paxos.Reads, new CounterCoordinator(context));
        Members = raft.Members;
        Batches = new BatchCoordinator(context, Router, hints);
    }

    /// <summary>The hints stored on this node for other replicas.</summary>
    public HintStore Hints { get; }

    /// <summary>Waits for the members of a Raft group to catch up.</summary>
    public MemberCatchUp Members { get; }

    public RequestRouter Router { get; }

    public IBatchCoordinator Batches { get; }

    /// <summary>Counts the stored hints, then creates the coordinators and starts their background loops.</summary>
    /// <exception cref="IOException">The stored hints could not be read.</exception>
    public static async Task<CoordinatorRuntime> StartAsync(
        NodeContext node, ClusterRuntime cluster, ReplicaRuntime replica, HybridClock clock, CancellationToken cancellationToken)
    {
        var hints = new HintStore(cluster.Messenger, cluster.Liveness, node.Time, cluster.Self, node.Options.Hints, node.Counters.Hints)
        {
            LastRan = node.State.ClockCeiling() / 1000,
        };
        await hints.LoadAsync(node.Options.HintsLoadTimeout);
        cancellationToken.ThrowIfCancellationRequested();
        var runtime = new CoordinatorRuntime(node, cluster, replica, clock, hints);
        node.Start(runtime._hintReplayer);
        node.Start(runtime._departure);
        node.Start(runtime._batchReplayer);
        node.Start(runtime._paxos);
        node.Start(runtime._handover);
        return runtime;
    }

    /// <inheritdoc cref="Departure.HandOverRestAsync"/>
    public Task HandOverAsync() => _departure.HandOverRestAsync();

    public async ValueTask DisposeAsync()
    {
        await _handover.DisposeAsync();
        await _paxos.DisposeAsync();
        await _departure.DisposeAsync();
        await _batchReplayer.DisposeAsync();
        await _hintReplayer.DisposeAsync();
        Hints.Dispose();
        await _reads.DisposeAsync();
        _writes.Dispose();
    }
}
