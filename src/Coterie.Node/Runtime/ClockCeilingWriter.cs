using Coterie.Model.Time;
using Coterie.Replica.Local;
using Microsoft.Extensions.Logging;

namespace Coterie.Node.Runtime;

/// <summary>
/// Persists the hybrid clock's ceiling ahead of the timestamps it issues: once a second, or half as often while idle. If the disk refuses
/// writes, the clock reaches its ceiling and client writes fail, as they would anyway. It then retries often, so that writes resume as soon
/// as there is space.
/// </summary>
internal sealed class ClockCeilingWriter(HybridClock clock, LocalState state, TimeProvider time, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>The pause after a failed attempt to persist the ceiling.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>A ceiling that will be needed within this time is persisted at once, because the next check would be too late.</summary>
    private static readonly TimeSpan Ahead = TimeSpan.FromMilliseconds(500);

    /// <summary>How much later the ceiling may be raised while the clock is idle. A second's worth of timestamps still fits.</summary>
    private static readonly TimeSpan IdleAllowance = TimeSpan.FromSeconds(1);

    /// <summary>The largest lead allowed at startup: half of what other nodes adopt, since their wall clocks may be behind.</summary>
    private static readonly TimeSpan LeadMax = HybridClock.MaximumAdoption / 2;

    /// <summary>The longest wait at startup. A crash never needs more; a wall clock that was set back may, and is not waited for.</summary>
    private static readonly TimeSpan StartupWaitMax = HybridClock.CeilingStep;

    private readonly CancellationTokenSource _stopping = new();
    private Task _keeping = Task.CompletedTask;
    private bool _hasStarted;
    private bool _isFailing;

    /// <summary>
    /// Completes when the clock may issue timestamps. After a crash it restarts at its old ceiling, further ahead than other nodes adopt.
    /// This waits for that lead to shrink, or this node's writes would beat later ones from other nodes.
    /// </summary>
    /// <exception cref="IOException">The first ceiling could not be made durable.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var excess = clock.Lead - LeadMax;
        if (excess > TimeSpan.Zero)
        {
            log.ClockAhead(clock.Lead);
            await Task.Delay(excess < StartupWaitMax ? excess : StartupWaitMax, time, cancellationToken);
        }

        await RaiseAsync(clock.NextCeiling);
        _hasStarted = true;
        _keeping = KeepAsync();
    }

    /// <summary>
    /// Stops, and persists the last timestamp as the ceiling, so that the next start has no lead over the wall clock. If the wall clock is
    /// later, it is stored instead, to record how long the node ran.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        await _keeping;
        _stopping.Dispose();
        try
        {
            await state.SetClockCeilingAsync(_hasStarted ? Math.Max(clock.Latest.Microseconds, time.Microseconds()) : clock.Latest.Microseconds);
        }
        catch (IOException e)
        {
            log.CeilingNotKept(e.Message);
        }
    }

    /// <summary>Whether to raise the ceiling at this check; <paramref name="latest"/> is the clock's value at the previous one.</summary>
    internal static bool IsRaiseDue(HybridClock clock, WriteTimestamp latest) =>
        clock.CeilingNeededIn < (clock.Latest == latest ? Ahead - IdleAllowance : Ahead);

    private async Task KeepAsync()
    {
        var latest = clock.Latest;
        try
        {
            while (true)
            {
                await Task.Delay(_isFailing ? RetryPause : time.UntilNext(Period), time, _stopping.Token);
                if (_isFailing || IsRaiseDue(clock, latest))
                {
                    await TryRaiseAsync();
                }

                latest = clock.Latest;
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    private async Task TryRaiseAsync()
    {
        try
        {
            await RaiseAsync(clock.NextCeiling);
            _isFailing = false;
        }
        catch (IOException e)
        {
            if (!_isFailing)
            {
                log.CeilingNotKept(e.Message);
            }

            _isFailing = true;
        }
    }

    private async Task RaiseAsync(long ceiling)
    {
        await state.SetClockCeilingAsync(ceiling);
        clock.RaiseCeiling(ceiling);
    }
}
