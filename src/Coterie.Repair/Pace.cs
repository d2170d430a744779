using Coterie.Repair.Exchanges;

namespace Coterie.Repair;

/// <summary>Throttles a repair exchange to a rate of rows read, and aborts the exchange once it is obsolete.</summary>
/// <param name="rowsPerSecond">The rate limit; null for none.</param>
/// <param name="isNeeded">Returns false once a move of the ranges has advanced to its next step, which requires a new comparison.</param>
internal sealed class Pace(TimeProvider time, ExchangeFigures figures, int? rowsPerSecond, Func<bool> isNeeded, CancellationToken cancellationToken)
{
    private readonly long _started = time.GetTimestamp();
    private readonly long _rowsBefore = figures.RowsRead;
    private int? _rowsPerSecond = rowsPerSecond;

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

        var ahead = TimeSpan.FromSeconds((double)(figures.RowsRead - _rowsBefore) / rate) - time.GetElapsedTime(_started);
        if (ahead > TimeSpan.FromMilliseconds(1))
        {
            await Task.Delay(ahead, time, cancellationToken);
        }
    }
}
