using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Storage.Delays;

/// <summary>Measures disk operations that run one after another.</summary>
public sealed class DelayMeter(TimeProvider time)
{
    /// <summary>
    /// The time per megabyte that is subtracted from an operation's duration, so that large writes do not make a disk look slow.
    /// </summary>
    private static readonly TimeSpan PerMegabyte = TimeSpan.FromMilliseconds(50);

    private readonly TrackedLock _lock = new();
    private (long At, TimeSpan Allowance)? _running;
    private TimeSpan _last;
    private TimeSpan _beforeLast;

    public DiskDelay Delay
    {
        get
        {
            using (_lock.Enter())
            {
                var (shorter, longer) = _last < _beforeLast ? (_last, _beforeLast) : (_beforeLast, _last);
                var running = Elapsed();
                return DiskDelay.Max(new DiskDelay(shorter, longer), new DiskDelay(running, running));
            }
        }
    }

    public void Begin(int bytes)
    {
        using (_lock.Enter())
        {
            _running = (time.GetTimestamp(), PerMegabyte * (bytes >> 20));
        }
    }

    /// <param name="reachedDisk">False if the operation says nothing about the disk, like a write without a sync.</param>
    public void End(bool reachedDisk)
    {
        using (_lock.Enter())
        {
            if (reachedDisk)
            {
                (_beforeLast, _last) = (_last, Elapsed());
            }

            _running = null;
        }
    }

    private TimeSpan Elapsed() => _running is var (at, allowance) && time.GetElapsedTime(at) is var taken && taken > allowance
        ? taken - allowance
        : TimeSpan.Zero;
}
