using Coterie.Model.Time;

namespace Coterie.S3;

/// <summary>
/// Limits the total rate of uploads. An upload reserves one piece at a time, so that a small object never waits for a whole large file.
/// </summary>
internal sealed class UploadRate(long bytesPerSecond, TimeProvider time)
{
    public const int PieceBytes = 64 * 1024;

    /// <summary>How much unused time may be made up for. Timers fire late, which would otherwise lower the rate.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(20);

    private readonly long _started = time.GetTimestamp();
    private readonly RateLimiter _ticks = new(Burst.Ticks);

    public Task WaitAsync(int bytes, CancellationToken cancellationToken)
    {
        var length = bytes * TimeSpan.TicksPerSecond / bytesPerSecond;
        var untilEnd = _ticks.Reserve(time.GetElapsedTime(_started).Ticks, length) + length;
        return Task.Delay(TimeSpan.FromTicks(Math.Max(0, untilEnd)), time, cancellationToken);
    }
}
