using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads.Ranking;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>Starts read rounds, and owns their shared state: the operation pool, the ticker and the latency statistics.</summary>
internal sealed class ReadRoundSender : IDisposable
{
    private readonly CoordinatorOptions _options;
    private readonly BoundedPool<ReadOperation> _pool;
    private readonly ReadTicker _ticker;
    private int _held;

    public ReadRoundSender(ClusterContext cluster, CoordinatorCounters counters, CoordinatorOptions options)
    {
        Cluster = cluster;
        Messenger = cluster.Messenger;
        Liveness = cluster.Liveness;
        Time = cluster.Time;
        Counters = counters;
        Latencies = new ReplicaLatencies(cluster.Self, cluster.Metadata, cluster.Liveness, cluster.Time);
        _options = options;
        _ticker = new ReadTicker(cluster.Time, options.SpeculationTick);
        _pool = new BoundedPool<ReadOperation>(options.ReadsHeldMax, Create);
    }

    public ClusterContext Cluster { get; }

    public IMessenger Messenger { get; }

    public ILiveness Liveness { get; }

    public TimeProvider Time { get; }

    public CoordinatorCounters Counters { get; }

    public ReplicaLatencies Latencies { get; }

    public SpeculationPolicy Speculation { get; } = new();

    /// <summary>Called after the last reply to a read with read_repair = ASYNC, if the replicas differed.</summary>
    public Action<ReadCommand, ReplicaSet, ReadContext>? DifferenceFound { get; set; }

    /// <param name="many">Commands to send in one message in place of <paramref name="command"/>, in a round of rows.</param>
    public ValueTask<ReadRoundResult> AskAsync(
        ReadCommand command, ReplicaSet replicas, in ReadContext context, ReadMode mode, IReadOnlyList<Participant>? known = null,
        IReadOnlyList<ReadCommand>? many = null)
    {
        if (Interlocked.Increment(ref _held) > _options.ReadsHeldMax)
        {
            Interlocked.Decrement(ref _held);
            var outcome = new RequestOutcome(RequestResult.Overloaded, context.Requirement.Count, 0, 0, DataPresent: false);
            return new ValueTask<ReadRoundResult>(new ReadRoundResult(ReadVerdict.Failed, outcome, null, null));
        }

        _ticker.ReadBegins();
        return _pool.Rent().Start(command, replicas, context, mode, known, many);
    }

    /// <summary>Converts a timeout to a deadline, as a timestamp of the time provider.</summary>
    public long DeadlineAfter(TimeSpan timeout) => Time.GetTimestamp() + Time.UnitsOf(timeout);

    /// <summary>When the read began, in whole seconds. It uses this node's clock, because the client may supply its own time.</summary>
    public CreationTime BeganAt(in ReadContext context)
    {
        var since = Time.GetElapsedTime(context.Deadline) + context.Timeout;
        return new CreationTime((Time.GetUtcNow() - since).ToUnixTimeSeconds() * 1000);
    }

    public void Dispose() => _ticker.Dispose();

    internal void Return(ReadOperation operation)
    {
        Interlocked.Decrement(ref _held);
        _ticker.ReadEnds();
        _pool.Return(operation);
    }

    internal void RepairInBackground(ReadCommand command, ReplicaSet replicas, in ReadContext context) =>
        DifferenceFound?.Invoke(command, replicas, context);

    private ReadOperation Create()
    {
        var operation = new ReadOperation(this);
        _ticker.Add(operation);
        return operation;
    }
}
