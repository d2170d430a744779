using Coterie.Model.Threading;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Throttles reads for repair, streaming and Merkle trees to a quarter of one thread while this replica serves clients. Without client
/// requests they run at full speed.
/// </summary>
/// <remarks>
/// Work that overlapped a client's request is followed by a pause three times as long, which delays its reply. A peer sends its next
/// request only after the reply, so all peers share the quarter. On a busy machine the work takes longer, and so do the pauses.
/// </remarks>
/// <param name="served">The number of reads and writes that this replica has served.</param>
public sealed class ClientsFirst(TimeProvider time, Func<long> served)
{
    private const int RestPerWork = 3;

    /// <summary>The shortest delay that timers support. Shorter pauses accumulate.</summary>
    private static readonly TimeSpan RestMin = TimeSpan.FromMilliseconds(1);

    /// <summary>The longest pause. It is far below the peers' timeouts, and limits how many delayed replies are held in memory.</summary>
    private static readonly TimeSpan RestMax = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(1);

    private readonly long _started = time.GetTimestamp();
    private readonly TrackedLock _lock = new();
    private TimeSpan _restsUntil;
    private Work _lastSeen;

    private TimeSpan Now => time.GetElapsedTime(_started);

    /// <summary>Whether calls of this method have seen no new client request for a second.</summary>
    public bool IsIdle()
    {
        var now = Begin();
        using (_lock.Enter())
        {
            _lastSeen = now.Served > _lastSeen.Served ? now : _lastSeen;
            return now.Began - _lastSeen.Began >= IdleAfter;
        }
    }

    public Work Begin() => new(Now, served());

    /// <summary>Records that a read has finished, and returns how long to delay its reply, or the next read.</summary>
    public TimeSpan End(Work work)
    {
        if (served() == work.Served)
        {
            return TimeSpan.Zero;
        }

        using (_lock.Enter())
        {
            var now = Now;
            var owed = _restsUntil > now ? _restsUntil - now : TimeSpan.Zero;
            var rest = TimeSpan.FromTicks(Math.Min((owed + (RestPerWork * (now - work.Began))).Ticks, RestMax.Ticks));
            _restsUntil = now + rest;
            return rest < RestMin ? TimeSpan.Zero : rest;
        }
    }

    public readonly record struct Work(TimeSpan Began, long Served);
}
