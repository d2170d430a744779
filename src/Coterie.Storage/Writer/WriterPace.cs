namespace Coterie.Storage.Writer;

/// <summary>Estimates how long the writer needs for large writes, from how long its recent large batches took.</summary>
/// <remarks>Small batches do not count, because their time is the sync's. Before the first large one, the estimate is zero.</remarks>
public sealed class WriterPace(TimeProvider time)
{
    /// <summary>The weight that the earlier batches keep when one is added.</summary>
    private const double Kept = 0.75;

    private long _begun;
    private double _seconds;
    private double _bytes;
    private double _secondsPerByte;

    /// <summary>Thread-safe.</summary>
    public TimeSpan TimeFor(long bytes) => TimeSpan.FromSeconds(bytes * Volatile.Read(ref _secondsPerByte));

    internal void BeginBatch() => _begun = time.GetTimestamp();

    /// <param name="bytes">What the batch's writes counted for in the queue. They may have added more to the batch.</param>
    internal void EndBatch(long bytes)
    {
        if (bytes >= Limits.WriterLargeWriteBytes)
        {
            _seconds = (Kept * _seconds) + time.GetElapsedTime(_begun).TotalSeconds;
            _bytes = (Kept * _bytes) + bytes;
            Volatile.Write(ref _secondsPerByte, _seconds / _bytes);
        }
    }
}
