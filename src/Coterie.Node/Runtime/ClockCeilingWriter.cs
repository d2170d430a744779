using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Replica.Stores;
using Microsoft.Extensions.Logging;

namespace Coterie.Node.Runtime;

/// <summary>Persists the hybrid clock's ceiling, an upper bound on the timestamps that the clock may issue: once a second, or half as often while idle. If the
/// disk refuses writes, the clock reaches its ceiling and client writes fail, as they would anyway. This class then retries often, so that writes resume as
/// soon as there is space.</summary>
/// <remarks>
/// A clock that is far ahead of the confirmed time is rewound once after each reset of floors, and after a start with an unconfirmed
/// time. The latter gives up only the lead that it gained since that start. Any other lead stays: the time may have gone back wrongly.
/// </remarks>
internal sealed class ClockCeilingWriter(HybridClock clock, LocalState state, TimeProvider time, ILogger log) : IAsyncDisposable
{
    /// <summary>A lead that neither a crash nor another node's timestamp explains.</summary>
    private static readonly TimeSpan FarAhead = 2 * HybridClock.CeilingStep;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>The pause after a failed attempt to persist the ceiling.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>A ceiling that will be needed within this time is persisted at once, because the next check would be too late.</summary>
    private static readonly TimeSpan Ahead = TimeSpan.FromMilliseconds(500);

    /// <summary>How much longer raising the ceiling may wait while the clock is idle. The clock still has room for a second of timestamps.</summary>
    private static readonly TimeSpan IdleAllowance = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait at startup for the wall clock to catch up. This suffices after a crash, but not if the clock was set back.</summary>
    private static readonly TimeSpan StartupWaitMax = HybridClock.CeilingStep;

    /// <summary>The longest that the store's count stands still, if a clock that is ahead needs no new ceiling.</summary>
    private static readonly TimeSpan CountIntervalMax = TimeSpan.FromSeconds(2.5);

    private readonly CancellationTokenSource _stopping = new();
    private Task _keeping = Task.CompletedTask;
    private bool _hasStarted;
    private bool _isFailing;
    private long _reset = state.ClockReset();
    private long? _confirmedCeiling = state.ConfirmedCeiling();

    /// <summary>Returns the epoch of the cluster's last reset of floors.</summary>
    public Func<Epoch> LastReset { get; init; } = static () => Epoch.Zero;

    /// <summary>Whether a majority has confirmed the node's time.</summary>
    public Func<bool> IsTimeConfirmed { get; init; } = static () => true;

    /// <summary>How far a confirmed time may be from the majority's. That much of a lead is no evidence of a wrong clock.</summary>
    public TimeSpan Tolerance { get; init; }

    /// <summary>The store whose count is persisted with each ceiling, which saves a sync of its own.</summary>
    public OwnStore? Store { get; init; }

    private bool IsCountDue => Store is { } store && store.NextCount - store.Position.Progress.Count > CountIntervalMax.TotalMilliseconds;

    private bool IsRewindDue => (_reset < LastReset().Value || _confirmedCeiling is not null) && IsTimeConfirmed();

    /// <summary>
    /// Completes when the clock may issue timestamps. After a crash, the clock restarts at its old ceiling, ahead of the wall clock. This
    /// method waits until that lead is gone; otherwise this node's writes would win over later writes from other nodes.
    /// </summary>
    /// <exception cref="IOException">The first ceiling could not be made durable.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (IsRewindDue)
        {
            await RewindAsync();
        }
        else
        {
            WarnIfFarAhead();
        }

        if (!IsTimeConfirmed() && _confirmedCeiling is null)
        {
            await state.SetConfirmedCeilingAsync(_confirmedCeiling = state.ClockCeiling());
        }

        var lead = clock.Lead;
        if (lead > TimeSpan.Zero)
        {
            log.ClockAhead(lead);
            await Task.Delay(lead < StartupWaitMax ? lead : StartupWaitMax, time, cancellationToken);
        }

        await PersistAsync();
        _hasStarted = true;
        _keeping = KeepAsync();
    }

    /// <summary>Stops, and persists the last timestamp as the ceiling, so that the next start is not ahead of the wall clock. If the wall clock is later than
    /// that timestamp, the wall clock is stored instead, to record when the node last ran.</summary>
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

    /// <summary>Whether to raise the ceiling at this check; <paramref name="latest"/> is the clock's value at the previous check.</summary>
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
                if (_isFailing || IsRewindDue || IsCountDue || IsRaiseDue(clock, latest) || clock.CeilingNeededIn > FarAhead)
                {
                    await TryPersistAsync();
                }

                latest = clock.Latest;
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    private async Task TryPersistAsync()
    {
        try
        {
            await (IsRewindDue ? RewindAsync() : PersistAsync());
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

    private async Task RewindAsync()
    {
        var reset = LastReset().Value;
        var isReset = _reset < reset;
        var target = RewindTarget(isReset ? null : _confirmedCeiling);
        var lead = TimeSpan.FromMicroseconds(clock.Latest.Microseconds - target);
        if (lead > FarAhead && (isReset || lead > Tolerance))
        {
            log.ClockRewound(lead);
            clock.RewindTo(target);
        }

        await PersistAsync();
        await state.SetConfirmedCeilingAsync(null);
        _confirmedCeiling = null;
        if (isReset)
        {
            await state.SetClockResetAsync(reset);
            _reset = reset;
        }

        WarnIfFarAhead();
    }

    /// <summary>The present, unless the ceiling is far ahead. A crash leaves a ceiling some seconds above the last timestamp.</summary>
    private long RewindTarget(long? ceiling)
    {
        var now = time.Microseconds();
        return ceiling is { } kept && TimeSpan.FromMicroseconds(kept - now) > FarAhead ? kept : now;
    }

    private void WarnIfFarAhead()
    {
        if (clock.Lead > FarAhead)
        {
            log.ClockFarAhead(clock.Lead);
        }
    }

    /// <summary>Moves the durable ceiling to one step ahead of the clock. That lowers it if the time has gone back.</summary>
    private async Task PersistAsync()
    {
        clock.LowerCeiling();
        var ceiling = clock.NextCeiling;
        var count = Store?.NextCount ?? 0;
        await state.SetClockCeilingAsync(ceiling, count);
        Store?.Reached(count);
        clock.RaiseCeiling(ceiling);
    }
}
