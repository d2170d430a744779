using Coterie.Model.Time;

namespace Coterie.Storage.Delays;

/// <summary>
/// Measures how slow the disk is. Syncs are timed as they happen, which is every two seconds even on an idle node. Reads are timed with a
/// probe, because a client's read is also slow if it is long or waits in a queue.
/// </summary>
public sealed class DiskDelays(IStorageEngine engine, TimeProvider time) : IStorageWork
{
    private static readonly TimeSpan ProbePause = TimeSpan.FromMilliseconds(900);

    private readonly DelayMeter _reads = new(time);
    private long _probedAt = time.GetTimestamp();
    private volatile bool _isProbing;

    public DelayMeter Commits { get; } = new(time);

    /// <summary>The longer of the delays of syncs and reads.</summary>
    public DiskDelay Delay => DiskDelay.Max(Commits.Delay, _reads.Delay);

    /// <summary>Returns <see cref="Delay"/>, and starts the next probe if it is due. Calls must not overlap.</summary>
    public DiskDelay Measure()
    {
        if (!_isProbing && time.GetElapsedTime(_probedAt) >= ProbePause)
        {
            (_isProbing, _probedAt) = (true, time.GetTimestamp());
            _reads.Begin(bytes: 0);
            if (!engine.TryProbeDisk(this))
            {
                EndProbe(reachedDisk: false);
            }
        }

        return Delay;
    }

    void IStorageWork.Run() => EndProbe(reachedDisk: true);

    private void EndProbe(bool reachedDisk)
    {
        _reads.End(reachedDisk);
        _isProbing = false;
    }
}
