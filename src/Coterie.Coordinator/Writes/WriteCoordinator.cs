using System.Runtime.CompilerServices;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Model.Pooling;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// Coordinates leaderless writes: sends the mutation to all live replicas and completes after W acknowledgements. Writes over the
/// configured limits are refused before anything is sent. Hot path: it allocates nothing once its pool is warm.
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
        ClusterContext cluster, HintStore hints, CoordinatorCounters counters, CoordinatorOptions options)
    {
        _cluster = cluster;
        Own = new OwnReplica(cluster.Self, cluster.Time);
        Hints = hints;
        Messenger = cluster.Messenger;
        Liveness = cluster.Liveness;
        Time = cluster.Time;
        _counters = counters;
        _options = options;
        _pool = new BoundedPool<WriteOperation>(options.WritesInFlightMax, () => new WriteOperation(this));
    }

    internal IMessenger Messenger { get; }

    internal HintStore Hints { get; }

    internal ILiveness Liveness { get; }

    internal TimeProvider Time { get; }

    internal OwnReplica Own { get; }

    /// <summary>The number of writes whose client is waiting.</summary>
    public int Unanswered => Volatile.Read(ref _unanswered);

    /// <summary>The number of writes that still expect replies, even if their client has been answered. Such writes pile up while a replica is stalled but not
    /// yet marked down. They have a separate limit, so that one stalled replica does not fail writes that the other replicas acknowledge.</summary>
    public int Held => Volatile.Read(ref _held);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
    {
        var outcome = await StartAsync(request);

        // The first attempt may have been applied, so the retry must not report that nothing was.
        return outcome.Outcome.Result == RequestResult.Moved ? (await _cluster.RetryMovedAsync(request, outcome, StartAsync)).AsPossiblyApplied : outcome;
    }

    public void Dispose() => Own.Dispose();

    private ValueTask<WriteOutcome> StartAsync(WriteRequest request)
    {
        if (request.Requirement.HintSuffices && _cluster.IsLeaving)
        {
            // If a leaving node fails, it is removed with its hints, so a hint on it must not be the only copy.
            request = request with { Requirement = request.Requirement with { HintSuffices = false } };
        }

        var placed = _cluster.Maps.Metadata.Epoch;
        var replicas = _cluster.Maps.For(request.Keyspace.Name)?.LookupForWrite(request.Token) ?? ReplicaSet.Empty;
        if (!TryEnter())
        {
            _counters.WriteEnded(RequestResult.Overloaded);
            return new ValueTask<WriteOutcome>(new WriteOutcome(new RequestOutcome(RequestResult.Overloaded, request.Requirement.Count, 0, 0, false), null));
        }

        return _pool.Rent().Start(replicas, placed, request);
    }

    /// <summary>Records that the client has been answered. Replies from replicas may still arrive.</summary>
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

    /// <summary>Counts a hint that could not be stored because no copy of the mutation was kept.</summary>
    internal void CountDroppedHint() => Hints.Counters.HintDropped(Hints.Options.Window <= TimeSpan.Zero ? HintDrop.Off : HintDrop.Overloaded);

    /// <summary>Reserves memory to copy a mutation for later hints. Returns false if there is no room or hints are off.</summary>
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
