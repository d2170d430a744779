using Coterie.Model.Threading;

namespace Coterie.Storage.Delays;

/// <summary>Measures disk operations that run one after another. One slow operation counts only while it lasts.</summary>
public sealed class DelayMeter(TimeProvider time)
{
    /// <summary>The time that an operation may take for its size, so that a busy disk does not look slow.</summary>
    private static readonly TimeSpan PerMegabyte = TimeSpan.FromMilliseconds(50);

    private readonly TrackedLock _lock = new();
    private (long At, TimeSpan Allowance)? _running;
    private TimeSpan _last;
    private TimeSpan _beforeLast;

    /// <summary>How long the last two operations both took, or the running one has taken if that is longer.</summary>
    public TimeSpan Delay
    {
        get
        {
            using (_lock.Enter())
            {
                return new TimeSpan(Math.Max(Elapsed().Ticks, Math.Min(_last.Ticks, _beforeLast.Ticks)));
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
