namespace Coterie.Repair.Exchanges;

/// <summary>The time source of a repair exchange.</summary>
/// <param name="Now">Returns the time on a monotonic clock.</param>
/// <param name="WaitAsync">Waits for the given time.</param>
internal readonly record struct ExchangeClock(Func<TimeSpan> Now, Func<TimeSpan, Task> WaitAsync)
{
    public static ExchangeClock Of(TimeProvider time, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        return new ExchangeClock(() => time.GetElapsedTime(started), span => Task.Delay(span, time, cancellationToken));
    }
}
