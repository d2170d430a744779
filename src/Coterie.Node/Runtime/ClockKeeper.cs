using Coterie.Model.Time;
using Coterie.Replica.Local;
using Microsoft.Extensions.Logging;

namespace Coterie.Node.Runtime;

/// <summary>
/// Keeps the hybrid clock's ceiling durable ahead of its stamps: looks once a second, and writes as often while stamps are given, half as often while
/// none are. A disk that takes nothing lets the clock run into its ceiling, where writes fail that could not be stored either; it is tried again often, so that they go on as soon as there is
/// space.
/// </summary>
internal sealed class ClockKeeper(HybridClock clock, LocalState state, TimeProvider time, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Before the next attempt, after one that failed.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>What will be needed within this time is done now: the next look is later than that.</summary>
    private static readonly TimeSpan Ahead = TimeSpan.FromMilliseconds(500);

    /// <summary>How much later it may be done while no stamps are given: there is room for those of a second even then.</summary>
    private static readonly TimeSpan RestAllowance = TimeSpan.FromSeconds(1);

    /// <summary>Half of what others adopt: their wall clocks may be behind this one.</summary>
    private static readonly TimeSpan LeadMax = HybridClock.MaximumAdoption / 2;

    /// <summary>Longer than any crash makes it. Only a wall clock that was set back can, and that is not waited out.</summary>
    private static readonly TimeSpan SettlingMax = HybridClock.CeilingStep;

    private readonly CancellationTokenSource _stopping = new();
    private Task _keeping = Task.CompletedTask;
    private bool _hasStarted;
    private bool _isFailing;

    /// <summary>
    /// Completes when the clock may stamp. After a crash it stands at its old ceiling, further ahead than other nodes adopt; it is waited until it is
    /// not, or its stamps would beat those that others give later.
    /// </summary>
    /// <exception cref="IOException">The first ceiling could not be made durable.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var excess = clock.Lead - LeadMax;
        if (excess > TimeSpan.Zero)
        {
            log.ClockAhead(clock.Lead);
            await Task.Delay(excess < SettlingMax ? excess : SettlingMax, time, cancellationToken);
        }

        await RaiseAsync(clock.NextCeiling);
        _hasStarted = true;
        _keeping = KeepAsync();
    }

    /// <summary>Stops, and makes the last stamp itself the ceiling, so that the next start begins without a lead over the wall clock; or the wall clock, if that is ahead: it says until when the node has run.</summary>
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

    /// <summary>At a look; <paramref name="latest"/> was the clock's latest stamp at the look before.</summary>
    internal static bool IsRaiseDue(HybridClock clock, WriteTimestamp latest) =>
        clock.CeilingNeededIn < (clock.Latest == latest ? Ahead - RestAllowance : Ahead);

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
            // The node stops.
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
