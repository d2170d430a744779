using Coterie.Model.Threading;

namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>Periodically checks all running reads for speculative retry. Its single timer is armed only while there are reads, and each read costs it only one
/// increment. The list of operations is as long as the peak number of concurrent reads, because operations are pooled.</summary>
internal sealed class ReadTicker : IDisposable
{
    private readonly TimeProvider _time;
    private readonly TimeSpan _period;
    private readonly ITimer _timer;
    private readonly Action _tick;
    private readonly TrackedLock _lock = new();
    private volatile ReadOperation[] _operations = [];
    private int _count;
    private int _reads;
    private int _armed;

    public ReadTicker(TimeProvider time, TimeSpan period)
    {
        _time = time;
        _period = period;
        _tick = Tick;
        _timer = time.CreateTimer(static state => ((ReadTicker)state!).Tick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Add(ReadOperation operation)
    {
        using (_lock.Enter())
        {
            if (_count == _operations.Length)
            {
                var larger = new ReadOperation[Math.Max(16, _count * 2)];
                _operations.CopyTo(larger, 0);
                larger[_count] = operation;
                _operations = larger;
            }
            else
            {
                _operations[_count] = operation;
            }

            Volatile.Write(ref _count, _count + 1);
        }
    }

    public void ReadBegins()
    {
        Interlocked.Increment(ref _reads);
        ArmIfNeeded();
    }

    public void ReadEnds() => Interlocked.Decrement(ref _reads);

    public void Dispose() => _timer.Dispose();

    /// <summary>Arms the timer. Full fences ensure that a tick that disarms it sees the new read, or else the read sees the timer disarmed.</summary>
    /// <remarks>Under light load most ticks find no read, so the first one borrows the event loop's standby thread, which wakes anyway.</remarks>
    private void ArmIfNeeded()
    {
        if (Volatile.Read(ref _armed) == 0 && Interlocked.Exchange(ref _armed, 1) == 0 && !EventLoop.TryRunSoon(_tick))
        {
            _timer.Change(_period, Timeout.InfiniteTimeSpan);
        }
    }

    private void Tick()
    {
        var now = _time.GetTimestamp();
        var count = Volatile.Read(ref _count);
        var operations = _operations;
        for (var i = 0; i < Math.Min(count, operations.Length); i++)
        {
            operations[i].OnTick(now);
        }

        Interlocked.Exchange(ref _armed, 0);
        if (Volatile.Read(ref _reads) > 0)
        {
            ArmIfNeeded();
        }
    }
}
