namespace Coterie.S3;

/// <summary>Limits the rate of uploads. Each reserves one piece at a time, so a small object never waits for a whole file.</summary>
internal sealed class UploadRate(long bytesPerSecond, TimeProvider time)
{
    public const int PieceBytes = 64 * 1024;

    /// <summary>How much unused time may be made up for. Timers fire late, which would otherwise lower the rate.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(20);

    private readonly long _started = time.GetTimestamp();
    private long _reservedUntilTicks;

    public Task WaitAsync(int bytes, CancellationToken cancellationToken)
    {
        var now = time.GetElapsedTime(_started).Ticks;
        long before, after;
        do
        {
            before = Volatile.Read(ref _reservedUntilTicks);
            after = Math.Max(before, now - Burst.Ticks) + (bytes * TimeSpan.TicksPerSecond / bytesPerSecond);
        }
        while (Interlocked.CompareExchange(ref _reservedUntilTicks, after, before) != before);

        return Task.Delay(TimeSpan.FromTicks(Math.Max(0, after - now)), time, cancellationToken);
    }
}
