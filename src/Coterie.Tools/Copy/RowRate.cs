using Coterie.Model.Time;

namespace Coterie.Tools.Copy;

/// <summary>Limits the rows per second that are copied, across all callers.</summary>
/// <param name="rowsPerSecond">Null for no limit.</param>
public sealed class RowRate(double? rowsPerSecond, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private readonly RateLimiter _ticks = new();

    public Task WaitAsync(int rows, CancellationToken cancellationToken) =>
        Reserve(rows) is var pause && pause > TimeSpan.Zero ? Task.Delay(pause, time, cancellationToken) : Task.CompletedTask;

    /// <summary>Returns how long to wait before copying this many rows, and counts them. Idle time allows no later burst.</summary>
    public TimeSpan Reserve(int rows)
    {
        if (rowsPerSecond is not { } rate)
        {
            return TimeSpan.Zero;
        }

        var length = TimeSpan.FromSeconds(rows / rate);
        return TimeSpan.FromTicks(_ticks.Reserve(time.GetElapsedTime(_start).Ticks, length.Ticks));
    }
}
