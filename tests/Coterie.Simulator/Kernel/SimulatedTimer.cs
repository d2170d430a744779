namespace Coterie.Simulator.Kernel;

/// <summary>A scheduled event in the simulation's timer heap.</summary>
internal interface ITimed
{
    /// <summary>Runs the event. Returns false if it was cancelled or rescheduled.</summary>
    bool Fire(long due);
}

/// <summary>An event outside all processes, such as the arrival of bytes or of a connection reset.</summary>
internal sealed class NetworkEvent(Action action) : ITimed
{
    public bool Fire(long due)
    {
        action();
        return true;
    }
}

/// <summary>A timer in the simulation's heap. Changing it leaves the old heap entry in place, to be skipped later.</summary>
internal sealed class SimulatedTimer(Simulation simulation, SimulatedProcess process, SimulatedClock clock, TimerCallback callback, object? state)
    : ITimer, ITimed
{
    private long _due = long.MaxValue;
    private TimeSpan _period;
    private bool _disposed;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        if (_disposed)
        {
            return false;
        }

        _period = period;
        Arm(dueTime);
        return true;
    }

    public void Dispose() => _disposed = true;

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns false if the timer was changed or disposed, or its process died, since this entry was scheduled.</summary>
    public bool Fire(long due)
    {
        if (_disposed || due != _due || !process.IsAlive)
        {
            return false;
        }

        _due = long.MaxValue;
        if (_period > TimeSpan.Zero)
        {
            Arm(_period);
        }

        process.Post(() =>
        {
            if (!_disposed)
            {
                callback(state);
            }
        });
        return true;
    }

    private void Arm(TimeSpan dueTime)
    {
        if (dueTime == Timeout.InfiniteTimeSpan)
        {
            _due = long.MaxValue;
            return;
        }

        _due = simulation.NowTicks + clock.TrueSpan(dueTime.Ticks);
        simulation.Schedule(this, _due);
    }
}
