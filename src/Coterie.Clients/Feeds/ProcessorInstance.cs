using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Feeds;

/// <summary>One instance of a processor: renews its leases, stores its checkpoints, and takes and releases shards.</summary>
/// <remarks>
/// Each instance raises a counter in every round. One whose counter another has seen unchanged for the lease's duration is removed, so only
/// elapsed times are compared. The shards are dealt to the remaining instances in the order of their ids. While any shard needs a
/// rebuild, they all go to one instance instead, and no records are handled.
/// </remarks>
internal sealed class ProcessorInstance<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
    Topology topology, LeaseTable leases, TimeSpan duration, RecordDelivery<T> delivery, ProcessorMetrics metrics)
{
    private readonly TimeProvider _time = topology.Environment.Time;
    private readonly Dictionary<int, ShardWorker> _workers = [];

    /// <summary>When each instance's current count was first read.</summary>
    private Dictionary<KeyValuePair<Guid, long>, long> _firstSeen = [];

    /// <summary>When the last renewal began.</summary>
    private long _renewed;

    /// <summary>Runs only while this instance owns all shards, and has no other workers.</summary>
    private ShardWorker? _rebuilder;

    private TimeSpan TimeLeft => TimeSpan.FromTicks(Math.Max(0, (duration - _time.GetElapsedTime(_renewed)).Ticks));

    private List<ShardWorker> AllWorkers => _rebuilder is null ? [.. _workers.Values] : [.. _workers.Values, _rebuilder];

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
                    metrics.NoteStalled(true);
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
        // An instance that follows a replaced table must not keep its leases.
        await delivery.CheckTableAsync(cancellationToken);
        _renewed = _time.GetTimestamp();
        await leases.RenewAsync();
        AllWorkers.ForEach(worker => worker.Stop.CancelAfter(TimeLeft));
        foreach (var worker in AllWorkers.FindAll(static worker => worker.Task.IsCompleted))
        {
            await RemoveAsync(worker);
        }

        var all = await leases.ReadAsync(cancellationToken);
        var live = await LiveAsync(all is [var first, ..] ? first.Beats : throw new FeedCursorException("The processor's checkpoints were deleted"));
        var needsRebuild = all.Exists(static lease => lease.Checkpoint == Lease.NeedsRebuild);
        if (needsRebuild && !delivery.CanRebuild)
        {
            throw new FeedCursorException("Another instance has begun to rebuild from the table, but this one has no Rebuild");
        }

        metrics.NoteStalled(needsRebuild);

        // An instance that joins does not interrupt a rebuild.
        var sharers = !needsRebuild ? live : all[0].Owner is { } owner && live.Contains(owner) ? [owner] : [.. live.Take(1)];
        var idle = 0;
        foreach (var lease in all)
        {
            var isAssigned = sharers.Count > 0 && sharers[lease.Shard % sharers.Count] == leases.Instance;
            if (_workers.TryGetValue(lease.Shard, out var worker))
            {
                await CheckpointAsync(worker, lease, continues: isAssigned && !needsRebuild);
            }
            else if (await HoldAsync(lease, isAssigned, live))
            {
                idle++;
                if (!needsRebuild)
                {
                    _workers[lease.Shard] = new ShardWorker(lease, TimeLeft, _time, delivery.FollowAsync);
                }
            }
        }

        if (needsRebuild && idle == all.Count)
        {
            _rebuilder ??= new ShardWorker(all[0], TimeLeft, _time, (_, stop) => RebuildAsync(stop));
        }
        else
        {
            _rebuilder?.Stop.Cancel();
        }
    }

    /// <summary>Stores the result of a worker that has ended, or throws its error. Its shard can then get a new worker.</summary>
    private async Task RemoveAsync(ShardWorker worker)
    {
        var error = await worker.Task;
        if (error is FeedCursorException && delivery.CanRebuild && worker != _rebuilder)
        {
            topology.Log.Rebuilding(error.Message);
            await leases.InvalidateAsync(worker.Shard);
        }
        else if (error is not null)
        {
            ExceptionDispatchInfo.Throw(error);
        }
        else if (worker != _rebuilder)
        {
            await leases.SaveAsync(worker.Shard, worker.Handled, releases: false);
        }

        worker.Dispose();
        if (worker == _rebuilder)
        {
            _rebuilder = null;
        }
        else
        {
            _workers.Remove(worker.Shard);
        }
    }

    private async Task CheckpointAsync(ShardWorker worker, Lease lease, bool continues)
    {
        if (lease.Owner != leases.Instance || !continues)
        {
            worker.Stop.Cancel();
        }
        else if (worker.Handled > lease.Checkpoint)
        {
            await leases.SaveAsync(lease.Shard, worker.Handled, releases: false);
        }
    }

    /// <summary>Takes, keeps or releases a shard that has no worker here. Returns whether this instance owns it afterwards.</summary>
    private async Task<bool> HoldAsync(Lease lease, bool isAssigned, List<Guid> live)
    {
        var isOwned = lease.Owner == leases.Instance;
        if (isOwned && !isAssigned)
        {
            await leases.SaveAsync(lease.Shard, lease.Checkpoint, releases: true);
        }

        return isAssigned && (isOwned || (!live.Contains(lease.Owner ?? Guid.Empty) && await leases.TakeAsync(lease)));
    }

    private async Task RebuildAsync(CancellationToken stop) => await leases.RestartAsync(await delivery.RebuildAsync(stop), stop);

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
        var workers = AllWorkers;
        workers.ForEach(static worker => worker.Stop.Cancel());
        await Task.WhenAll(workers.Select(static worker => worker.Task));
        workers.ForEach(static worker => worker.Dispose());
        try
        {
            foreach (var worker in _workers.Values)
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
