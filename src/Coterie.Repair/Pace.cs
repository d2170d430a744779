using Coterie.Model.Threading;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair;

/// <summary>Throttles a repair exchange to a rate of rows read, and aborts the exchange once it is obsolete.</summary>
/// <param name="rowsPerSecond">Returns the current rate limit; null for none.</param>
/// <param name="isNeeded">Returns false once a move of the ranges has advanced to its next step, which requires a new comparison.</param>
internal sealed class Pace(
    TimeProvider time, ExchangeFigures figures, Func<double>? rowsPerSecond, Func<bool> isNeeded, CancellationToken cancellationToken)
{
    private readonly TrackedLock _lock = new();
    private readonly long _started = time.GetTimestamp();
    private long _rowsBefore = figures.RowsRead;
    private Func<double>? _rowsPerSecond = rowsPerSecond;

    /// <summary>The time that the rows read so far should have taken.</summary>
    private TimeSpan _owed;

    /// <summary>Whether there is no rate limit.</summary>
    public bool IsUnthrottled => _rowsPerSecond is null;

    /// <summary>Removes the rate limit.</summary>
    public void Unthrottle() => _rowsPerSecond = null;

    /// <summary>Completes when the exchange may continue.</summary>
    /// <exception cref="ExchangeFailedException">The exchange is obsolete.</exception>
    public async Task WaitAsync()
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!isNeeded())
        {
            throw new ExchangeFailedException("The ranges have moved meanwhile.");
        }

        if (_rowsPerSecond is not { } rate)
        {
            return;
        }

        var ahead = Charge(rate()) - time.GetElapsedTime(_started);
        if (ahead > TimeSpan.FromMilliseconds(1))
        {
            await Task.Delay(ahead, time, cancellationToken);
        }
    }

    /// <summary>Adds the rows read since the last call of any lane, and returns the time owed.</summary>
    private TimeSpan Charge(double rate)
    {
        using (_lock.Enter())
        {
            var rows = figures.RowsRead;
            (_owed, _rowsBefore) = (_owed + TimeSpan.FromSeconds((rows - _rowsBefore) / rate), rows);
            return _owed;
        }
    }
}
