using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>
/// Periodically rereads the whole store to detect corruption, which the engine reports (<see cref="RocksEngine.Damaged"/>). The time of the
/// last scrub is saved in the data directory, so that a node that restarts often is still scrubbed.
/// </summary>
internal sealed partial class Scrubber(RocksEngine engine, DataDirectory directory, TimeSpan interval, long bytesPerSecond, TimeProvider time, ILogger log) : BackgroundLoop
{
    // A timer cannot wait for more than a few weeks.
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    protected override async Task RunAsync()
    {
        while (true)
        {
            var left = directory.LastScrub(time.GetUtcNow()) + interval - time.GetUtcNow();
            if (left > TimeSpan.Zero)
            {
                await Task.Delay(left < LongestWait ? left : LongestWait, time, Stopping);
            }
            else
            {
                // Use a dedicated thread, because a scrub reads for hours and sleeps between reads.
                await Task.Factory.StartNew(Scrub, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                await NoteAsync();
            }
        }
    }

    /// <summary>Records the scrub time. A failure, such as a full disk, must not stop future scrubs.</summary>
    private async Task NoteAsync()
    {
        try
        {
            directory.NoteScrub(time.GetUtcNow());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogNotScrubbed(exception.Message);
            await Task.Delay(LongestWait, time, Stopping);
        }
    }

    private void Scrub()
    {
        try
        {
            var started = time.GetTimestamp();
            LogScrubbed(engine.Scrub(bytesPerSecond, Stopping), time.GetElapsedTime(started));
        }
        catch (Exception exception) when (exception is StorageCorruptException or StorageFailedException or IOException)
        {
            LogNotScrubbed(exception.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Scrubbed the store: {Bytes} bytes in {Elapsed}, and every block is intact")]
    private partial void LogScrubbed(long bytes, TimeSpan elapsed);

    [LoggerMessage(Level = LogLevel.Error, Message = "The scrub of the store did not finish: {Reason}")]
    private partial void LogNotScrubbed(string reason);
}
