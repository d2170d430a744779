using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Deletes;

/// <summary>Sweeps each leaderless replica group once per horizon. A sweep starts when an exchange begins, because exchanges raise horizons, and the
/// replicas cannot be compared until the sweep is done. <see cref="TimedSweeps"/> starts those that need no exchange.</summary>
/// <remarks>One sweep per horizon suffices: afterwards the node accepts no data, from any source, that is purgeable under that horizon.</remarks>
public sealed class Sweeps(LeafSweep sweep, TimeProvider time, ILogger<Sweeps> logger) : IAsyncDisposable
{
    /// <summary>How long an exchange waits for a sweep. After that the exchange is retried later, while the sweep continues.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private readonly TrackedLock _lock = new();
    private readonly Dictionary<SweptGroup, CreationTime> _sweptTo = [];
    private readonly Dictionary<SweptGroup, Run> _running = [];
    private readonly CancellationTokenSource _stopping = new();
    private long _heldUntil = long.MinValue;

    public bool IsHeld => time.GetTimestamp() < Volatile.Read(ref _heldUntil);

    /// <summary>Keeps sweeps from starting for the given time, which also delays exchanges. While sweeps are held on all replicas, backups of their stores are
    /// consistent even if taken at different times: any tombstone that one replica has swept had already reached the others.</summary>
    public void Hold(TimeSpan maxWait) => Volatile.Write(ref _heldUntil, time.GetTimestamp() + time.UnitsOf(maxWait));

    public void Release() => Volatile.Write(ref _heldUntil, long.MinValue);

    /// <summary>Whether the group is swept to the given horizon. If not, starts the sweep and waits a limited time for it.</summary>
    /// <param name="resetAt">The group's <see cref="GroupState.ResetAt"/>. Sweeps from before a reset do not count.</param>
    public async Task<bool> IsSweptAsync(StorageId table, ReplicaGroup group, CreationTime horizon, Epoch resetAt = default)
    {
        var key = new SweptGroup(table, group.Name, resetAt);
        Run? running;
        using (_lock.Enter())
        {
            if (horizon == default || (_sweptTo.TryGetValue(key, out var swept) && swept.CompareTo(horizon) >= 0))
            {
                return true;
            }

            if (_stopping.IsCancellationRequested || IsHeld)
            {
                return false;
            }

            if (!_running.TryGetValue(key, out running))
            {
                _running[key] = running = new Run(horizon, RunAsync(key, table, group, horizon));
            }
        }

        try
        {
            // A sweep to an earlier horizon does not cover this one. The next exchange will start another.
            return await running.Ends.WaitAsync(WaitMax, time) && running.Horizon.CompareTo(horizon) >= 0;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        Task[] running;
        using (_lock.Enter())
        {
            running = [.. _running.Values.Select(static run => run.Ends)];
        }

        await Task.WhenAll(running);
        _stopping.Dispose();
    }

    private async Task<bool> RunAsync(SweptGroup key, StorageId table, ReplicaGroup group, CreationTime horizon)
    {
        // Yield, so that the sweep does not run under the caller's lock.
        await Task.Yield();
        var isDone = false;
        try
        {
            isDone = true;
            var rule = sweep.RuleOf(table, group);
            foreach (var span in group.Ranges)
            {
                isDone &= await sweep.SweepAsync(rule, KeyRange.OfTokens(table, span.Start, span.End), _stopping.Token);
            }
        }
        catch (OperationCanceledException)
        {
            isDone = false;
        }
        catch (Exception exception)
        {
            // Whatever the disk error, only this sweep fails. The next one is still tried.
            ReplicaLog.SweepFailed(logger, table, exception);
            isDone = false;
        }

        using (_lock.Enter())
        {
            _running.Remove(key);
            if (isDone)
            {
                _sweptTo[key] = horizon;
            }
        }

        return isDone;
    }

    private readonly record struct SweptGroup(StorageId Table, UInt128 Name, Epoch ResetAt);

    private sealed record Run(CreationTime Horizon, Task<bool> Ends);
}
