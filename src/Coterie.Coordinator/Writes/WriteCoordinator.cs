using System.Runtime.CompilerServices;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Pooling;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// Sends a mutation to all replicas that are alive and answers at W (hot path: no allocation once its pool is warm). Holds no more writes
/// than its options say; the next is refused before anything is sent.
/// </summary>
public sealed class WriteCoordinator : IWriteCoordinator, IDisposable
{
    private readonly ClusterContext _cluster;
    private readonly CoordinatorOptions _options;
    private readonly CoordinatorCounters _counters;
    private readonly BoundedPool<WriteOperation> _pool;
    private int _unanswered;
    private int _held;
    private long _heldBytes;

    public WriteCoordinator(
        ClusterContext cluster, HintKeeper hints, CoordinatorCounters counters, CoordinatorOptions options)
    {
        _cluster = cluster;
        Own = new OwnReplica(cluster.Self, cluster.Time);
        Hints = hints;
        Messenger = cluster.Messenger;
        Liveness = cluster.Liveness;
        Time = cluster.Time;
        _counters = counters;
        _options = options;
        _pool = new BoundedPool<WriteOperation>(options.WritesInFlightMax, () => new WriteOperation(this, options.RunContinuationsAsynchronously));
    }

    internal IMessenger Messenger { get; }

    internal HintKeeper Hints { get; }

    internal ILiveness Liveness { get; }

    internal TimeProvider Time { get; }

    internal OwnReplica Own { get; }

    /// <summary>Writes whose client waits for an answer.</summary>
    public int Unanswered => Volatile.Read(ref _unanswered);

    /// <summary>
    /// Writes that still expect replies, whether their client has been answered or not. There are many while a replica is stalled and not yet known to be.
    /// They have a limit of their own, so that a stalled replica does not fail writes that the others answer.
    /// </summary>
    public int Held => Volatile.Read(ref _held);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
    {
        var outcome = await StartAsync(request);

        // The first attempt may have been applied all the same.
        return outcome.Outcome.Result == RequestResult.Moved ? (await _cluster.RetryMovedAsync(request, outcome, StartAsync)).WithoutPromise : outcome;
    }

    public void Dispose() => Own.Dispose();

    private ValueTask<WriteOutcome> StartAsync(WriteRequest request)
    {
        var placed = _cluster.Maps.Metadata.Epoch;
        var replicas = _cluster.Maps.For(request.Keyspace.Name)?.LookupForWrite(request.Token) ?? ReplicaSet.Empty;
        if (!TryEnter())
        {
            _counters.WriteEnded(RequestResult.Overloaded);
            return new ValueTask<WriteOutcome>(new WriteOutcome(new RequestOutcome(RequestResult.Overloaded, request.Requirement.Count, 0, 0, false), null));
        }

        return _pool.Rent().Start(replicas, placed, request);
    }

    /// <summary>The client is answered. Replies may still come.</summary>
    internal void Answered(RequestResult result)
    {
        Interlocked.Decrement(ref _unanswered);
        _counters.WriteEnded(result);
    }

    internal void Return(WriteOperation operation)
    {
        Interlocked.Decrement(ref _held);
        _pool.Return(operation);
    }

    internal bool HasMovedSince(Epoch placed) => _cluster.Maps.Metadata.HasMovedSince(placed);

    internal void Missed() => _counters.MutationsMissed.Increment();

    /// <summary>A replica has missed a mutation, and no hint can be made of it: its bytes were not kept.</summary>
    internal void CountDroppedHint() => Hints.Counters.HintDropped(Hints.Options.Window <= TimeSpan.Zero ? HintDrop.Off : HintDrop.Overloaded);

    /// <summary>Reserves memory for a copy of a mutation, from which hints can still be made. False: there is no room, or hints are switched off.</summary>
    internal bool TryReserveBytes(int bytes)
    {
        if (Hints.Options.Window <= TimeSpan.Zero)
        {
            return false;
        }

        if (Interlocked.Add(ref _heldBytes, bytes) <= Limits.MutationsHeldBytesMax)
        {
            return true;
        }

        ReleaseBytes(bytes);
        return false;
    }

    internal void ReleaseBytes(int bytes) => Interlocked.Add(ref _heldBytes, -bytes);

    private bool TryEnter()
    {
        if (Interlocked.Increment(ref _unanswered) > _options.WritesInFlightMax)
        {
            Interlocked.Decrement(ref _unanswered);
            return false;
        }

        if (Interlocked.Increment(ref _held) > _options.WritesHeldMax)
        {
            Interlocked.Decrement(ref _held);
            Interlocked.Decrement(ref _unanswered);
            return false;
        }

        return true;
    }
}
