using Coterie.Model.Threading;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Keeps the reading that a replica does for other replicas, when they compare with it or copy from it, to a quarter of one thread while it serves clients.
/// When no client asks, that reading goes as fast as it can.
/// </summary>
/// <remarks>
/// Work that overlapped with a client's request earns a rest three times as long, and its answer waits until the rest is over. Each peer asks again only when it has
/// its answer, so all peers share the quarter. On a busy machine work takes longer, and the rests grow with it.
/// </remarks>
/// <param name="served">The number of reads and writes that this replica has served.</param>
public sealed class ClientsFirst(TimeProvider time, Func<long> served)
{
    private const int RestPerWork = 3;

    /// <summary>Timers cannot wait for less. Shorter rests add up.</summary>
    private static readonly TimeSpan RestMin = TimeSpan.FromMilliseconds(1);

    /// <summary>Far below the peers' timeouts. It also limits the answers that wait in memory to what is read in this time.</summary>
    private static readonly TimeSpan RestMax = TimeSpan.FromSeconds(1);

    private readonly long _started = time.GetTimestamp();
    private readonly TrackedLock _lock = new();
    private TimeSpan _restsUntil;

    private TimeSpan Now => time.GetElapsedTime(_started);

    public Work Begin() => new(Now, served());

    /// <summary>How long the answer must wait.</summary>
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
