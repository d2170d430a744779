using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Deletes;

/// <summary>
/// Sweeps leaderless groups to their horizons, each once for each horizon: when an exchange begins, since horizons rise by exchanges only, and since there is
/// nothing to compare before it is done.
/// </summary>
/// <remarks>
/// Once a group has been swept to a horizon it stays so: nothing that it allows to be swept is taken any more, from nobody.
/// </remarks>
public sealed class Sweeps(LeafSweep sweep, TimeProvider time, ILogger<Sweeps> logger) : IAsyncDisposable
{
    /// <summary>How long an exchange waits for a sweep to end; then it begins again later, and the sweep goes on.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private readonly TrackedLock _lock = new();
    private readonly Dictionary<string, FormationTime> _sweptTo = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Run> _running = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stopping = new();
    private long _heldUntil = long.MinValue;

    /// <summary>Whether <see cref="Hold"/> still has its effect.</summary>
    public bool IsHeld => time.GetTimestamp() < Volatile.Read(ref _heldUntil);

    /// <summary>
    /// No sweep begins for so long, so that exchanges have to wait. While all replicas hold theirs, copies of their stores fit together, though they are not of one moment: what one
    /// has swept was on the others before.
    /// </summary>
    public void Hold(TimeSpan patience) => Volatile.Write(ref _heldUntil, time.GetTimestamp() + time.UnitsOf(patience));

    public void Release() => Volatile.Write(ref _heldUntil, long.MinValue);

    /// <summary>Whether the group is swept to the horizon, which it has; if it is not, that is done first, as far as it can be done soon.</summary>
    public async Task<bool> IsSweptAsync(StorageId table, ReplicaGroup group, FormationTime horizon)
    {
        var key = HorizonStore.KeyOf(table, group);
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
            // One to an earlier horizon has not looked at what became old enough since: then this is for the next exchange to find.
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

    private async Task<bool> RunAsync(string key, StorageId table, ReplicaGroup group, FormationTime horizon)
    {
        // Not under the lock of who asks.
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
            // Whatever the disk does: this sweep has failed, and the next one is tried.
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

    private sealed record Run(FormationTime Horizon, Task<bool> Ends);
}
