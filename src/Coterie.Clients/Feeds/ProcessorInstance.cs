using System.Runtime.ExceptionServices;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Feeds;

/// <summary>One instance of a processor: renews its leases, stores its checkpoints, and takes and releases shards.</summary>
/// <remarks>
/// Each instance raises a counter in every round. One whose counter another has seen unchanged for the lease's duration is removed, so only
/// elapsed times are compared. The shards are dealt to the remaining instances in the order of their ids.
/// </remarks>
internal sealed class ProcessorInstance(Topology topology, LeaseTable leases, TimeSpan duration, Func<ShardWorker, CancellationToken, Task> work)
{
    private readonly TimeProvider _time = topology.Environment.Time;
    private readonly Dictionary<int, ShardWorker> _workers = [];

    /// <summary>When each instance's current count was first read.</summary>
    private Dictionary<KeyValuePair<Guid, long>, long> _firstSeen = [];

    public async Task RunAsync(TimeSpan interval, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                try
                {
                    await RoundAsync(cancellationToken);
                }
                catch (Exception e) when (e.IsOutage())
                {
                    topology.Log.FeedDelayed(e.Message);
                }

                await Task.Delay(interval, _time, cancellationToken);
            }
        }
        finally
        {
            await LeaveAsync();
        }
    }

    private async Task RoundAsync(CancellationToken cancellationToken)
    {
        // A worker that ends during the round keeps its place until the next one, which looks at its error.
        var progress = _workers.ToDictionary(static one => one.Key, static one => (HasEnded: one.Value.Task.IsCompleted, one.Value.Handled));
        foreach (var (shard, _) in progress.Where(static one => one.Value.HasEnded))
        {
            // An outage is logged, and the shard gets a new worker in a later round.
            if (await _workers[shard].Task is { } error)
            {
                if (!error.IsOutage())
                {
                    ExceptionDispatchInfo.Throw(error);
                }

                topology.Log.FeedDelayed(error.Message);
            }
        }

        var renewed = _time.GetTimestamp();
        await leases.RenewAsync();
        foreach (var worker in _workers.Values)
        {
            worker.Stop.CancelAfter(TimeLeft());
        }

        var all = await leases.ReadAsync(cancellationToken);
        var live = await LiveAsync(all is [var first, ..] ? first.Beats : throw new FeedCursorException("The processor's checkpoints were deleted"));
        foreach (var lease in all)
        {
            var (isOwned, isAssigned) = (lease.Owner == leases.Instance, live.Count > 0 && live[lease.Shard % live.Count] == leases.Instance);
            if (_workers.TryGetValue(lease.Shard, out var worker))
            {
                if (!isOwned || !isAssigned)
                {
                    worker.Stop.Cancel();
                }

                var (hasEnded, handled) = progress[lease.Shard];
                if (isOwned && handled > lease.Checkpoint)
                {
                    await leases.SaveAsync(lease.Shard, handled, releases: false);
                }

                if (hasEnded)
                {
                    _workers.Remove(lease.Shard);
                    worker.Dispose();
                }
            }
            else if (isOwned && !isAssigned)
            {
                await leases.SaveAsync(lease.Shard, lease.Checkpoint, releases: true);
            }
            else if (isAssigned && (isOwned || (!live.Contains(lease.Owner ?? Guid.Empty) && await leases.TakeAsync(lease))))
            {
                _workers[lease.Shard] = new ShardWorker(lease, TimeLeft(), _time, work);
            }
        }

        TimeSpan TimeLeft() => TimeSpan.FromTicks(Math.Max(0, (duration - _time.GetElapsedTime(renewed)).Ticks));
    }

    /// <summary>Removes the instances whose leases have expired, and returns the others in the order of their ids.</summary>
    private async Task<List<Guid>> LiveAsync(Dictionary<Guid, long> beats)
    {
        var (now, live) = (_time.GetTimestamp(), new List<Guid>());
        _firstSeen = beats.ToDictionary(static beat => beat, beat => _firstSeen.GetValueOrDefault(beat, now));
        foreach (var ((instance, count), since) in _firstSeen.OrderBy(static seen => seen.Key.Key))
        {
            if (_time.GetElapsedTime(since, now) < duration || !await leases.ExpireAsync(instance, count))
            {
                live.Add(instance);
            }
        }

        return live;
    }

    private async Task LeaveAsync()
    {
        var workers = _workers.Values.ToList();
        workers.ForEach(static worker => worker.Stop.Cancel());
        await Task.WhenAll(workers.Select(static worker => worker.Task));
        workers.ForEach(static worker => worker.Dispose());
        try
        {
            foreach (var worker in workers)
            {
                await leases.SaveAsync(worker.Shard, worker.Handled, releases: true);
            }

            await leases.LeaveAsync();
        }
        catch (CoterieException e)
        {
            topology.Log.LeasesNotReleased(e.Message);
        }
    }
}
