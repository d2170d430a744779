using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Counters;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Counters;

/// <summary>The dependencies that a replica needs to apply counter increments.</summary>
/// <param name="Identity">Returns this replica's current counting identity for a partition.</param>
public sealed record CountingParts(
    ClusterContext Cluster,
    ReadCoordinator Reads,
    IWriteCoordinator Writes,
    IConditionalWriteCoordinator ConditionalWrites,
    HybridClock Clock,
    Func<StorageId, Token, CountingId> Identity,
    CoordinatorOptions Options,
    ILogger<CountHandler> Logger);

/// <summary>
/// The replica's side of counter updates. It runs one write per partition at a time. Increments that arrive meanwhile are combined into the
/// next write, so a hot counter costs one write for many increments. See docs/decisions/0019-counters.md.
/// </summary>
/// <remarks>It replies <see cref="ReplyStatus.Overloaded"/> only if nothing was applied, so another replica may be tried.</remarks>
public sealed class CountHandler : IRequestHandler
{
    private readonly CountingParts _parts;
    private readonly TableIndex _tables;
    private readonly BoundedPool<PartitionCounter> _pool;
    private readonly Dictionary<(StorageId, Token), PartitionCounter> _busy = [];
    private readonly TrackedLock _lock = new();
    private int _held;

    public CountHandler(CountingParts parts)
    {
        _parts = parts;
        _tables = new TableIndex(parts.Cluster.Metadata);
        var folder = new IdFolder(parts);
        _pool = new BoundedPool<PartitionCounter>(Limits.ReplicaPooledMax, () => new PartitionCounter(this, parts, _tables, folder));
    }

    public void Handle(in Request request)
    {
        var head = CountRequest.Read(request.Body);
        var increments = request.Body[head.HeadBytes..];
        CounterIncrements.Validate(increments);
        var partition = new MutationReader(increments);
        if (_tables.Find(partition.Table) is not { Table.IsCounter: true })
        {
            request.Reply.Send(ReplyStatus.Stale, []);
            return;
        }

        if (Interlocked.Increment(ref _held) > Limits.CountsHeldMax || _parts.Cluster.Time.GetTimestamp() > request.Deadline)
        {
            Interlocked.Decrement(ref _held);
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        var count = new PendingCount(request.Body.ToArray(), head, request.Deadline, request.Reply);
        PartitionCounter? idle = null;
        using (_lock.Enter())
        {
            var key = (partition.Table, partition.Token);
            if (!_busy.TryGetValue(key, out var counter))
            {
                _busy.Add(key, counter = idle = _pool.Rent());
                counter.Begin(partition.Table, partition.Token);
            }

            counter.Waiting.Add(count);
        }

        // The task ends when the queue is empty. It replies to every request, even after an error.
        _ = idle?.RunAsync();
    }

    /// <summary>Dequeues the increments for the next write. Returns false, and unregisters the counter, if none are waiting.</summary>
    internal bool TryTake(PartitionCounter counter, List<PendingCount> taken)
    {
        taken.Clear();
        using (_lock.Enter())
        {
            var waiting = counter.Waiting;
            if (waiting.Count == 0)
            {
                _busy.Remove((counter.Table, counter.Token));
                return false;
            }

            var first = waiting[0];
            var bytes = 0;
            waiting.RemoveAll(count =>
            {
                if (taken.Count == Limits.CountsAtOnceMax || (taken.Count > 0 && (bytes + count.Body.Length > Limits.CountedBytesMax || !count.CanCombineWith(first))))
                {
                    return false;
                }

                bytes += count.Body.Length;
                taken.Add(count);
                return true;
            });
        }

        return true;
    }

    internal void Return(PartitionCounter counter) => _pool.Return(counter);

    internal void Answer(PendingCount count, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        Interlocked.Decrement(ref _held);
        count.Reply.Send(status, body);
    }
}
