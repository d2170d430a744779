namespace Coterie.Server.Cql.Connections;

/// <summary>
/// Limits a node's requests in flight while they queue for too long, so that the admitted ones are answered in time and the others are
/// refused at once. Slow answers lower the limit, and fast ones raise it, as with TCP's congestion window.
/// </summary>
/// <remarks>Concurrent changes of the limit may overwrite each other, which only slows its adjustment.</remarks>
/// <param name="target">How long a request may take in an overloaded node.</param>
internal sealed class LoadShedder(TimeSpan target, TimeProvider time)
{
    internal const string Refusal = "This node is overloaded: its requests wait too long";

    /// <summary>The lowest limit. Fewer requests that are slow, such as scans, show no overload.</summary>
    internal const int InFlightMin = Limits.CqlRequestsPerConnectionMax;

    /// <summary>A connection's first requests are always admitted. Drivers use them for USE and the system tables.</summary>
    internal const int OpeningRequests = 32;

    // The limit settles where one answer in five is slow.
    private const double Fall = 1 / 2.0;
    private const double Rise = 1 / 8.0;

    /// <summary>The limit is lifted if no answer has lowered it for so many times the target.</summary>
    private const int CalmTargets = 20;

    private int _inFlight;
    private long _loweredAt;
    private double _limit = int.MaxValue;

    public bool HasRoom => Volatile.Read(ref _inFlight) < Volatile.Read(ref _limit) || TryLift();

    public void Began() => Interlocked.Increment(ref _inFlight);

    public void Answered(TimeSpan elapsed)
    {
        var inFlight = Interlocked.Decrement(ref _inFlight) + 1;
        var limit = Volatile.Read(ref _limit);
        if (elapsed > target && inFlight > InFlightMin)
        {
            Volatile.Write(ref _loweredAt, time.GetTimestamp());
            Volatile.Write(ref _limit, Math.Max(InFlightMin, Math.Min(limit, inFlight) - Fall));
        }
        else if (elapsed <= target && limit < int.MaxValue)
        {
            Volatile.Write(ref _limit, limit + Rise);
        }
    }

    private bool TryLift()
    {
        var isCalm = time.GetElapsedTime(Volatile.Read(ref _loweredAt)) / CalmTargets > target;
        if (isCalm)
        {
            Volatile.Write(ref _limit, int.MaxValue);
        }

        return isCalm;
    }
}
