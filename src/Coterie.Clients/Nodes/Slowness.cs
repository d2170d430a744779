namespace Coterie.Clients.Nodes;

/// <summary>
/// Judges whether a node answers slowly, without timing any request. Pure; one thread at a time calls <see cref="OnTick"/>.
/// </summary>
/// <remarks>
/// By Little's law, the mean wait is the number of requests in flight, divided by the rate of answers. A tick of the client's timer counts
/// as slow if that wait is half a tick or more.
/// </remarks>
internal sealed class Slowness
{
    /// <summary>
    /// The number of consecutive slow ticks after which a node counts as slow. Fewer may be caused by single requests that were sent just
    /// before each tick.
    /// </summary>
    private const int SlowTicksMin = 5;

    /// <summary>The number of ticks for which a node stays marked as slow. After that, it is tried again.</summary>
    private const int RememberedTicks = 50;

    private int _slowTicks;
    private volatile int _ticksLeft;

    public bool IsSlow => _ticksLeft > 0;

    /// <param name="answers">The number of answers since the last tick.</param>
    public void OnTick(int inFlight, int answers)
    {
        _slowTicks = inFlight > 0 && 2 * inFlight >= answers ? _slowTicks + 1 : 0;
        _ticksLeft = _slowTicks >= SlowTicksMin ? RememberedTicks : Math.Max(0, _ticksLeft - 1);
    }
}
