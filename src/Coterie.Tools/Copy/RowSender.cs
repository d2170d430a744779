using Coterie.Clients.Cql;
using Coterie.Model.Ids;
using Coterie.Model.Time;

namespace Coterie.Tools.Copy;

/// <summary>
/// Writes rows in concurrent batches. If the cluster is overloaded or unreachable, a batch is retried with exponential backoff. It keeps
/// its timestamp across attempts, so retries are idempotent.
/// </summary>
/// <param name="table">
/// The target table. If it is leader-based, each batch holds a single partition. If the cluster assigns the timestamps, batches that share
/// a partition are sent sequentially.
/// </param>
internal sealed class RowSender(IRowWriter writer, ImportOptions options, CopyTable table, Action<OutgoingRow, string> refuse, TimeProvider time) : IDisposable
{
    private const long InFlightBytesMax = 32 * 1024 * 1024;
    private const int BatchRowsMax = 32;

    /// <summary>The minimum number of batches that fit in flight, so that the cluster works on some while others are in transit.</summary>
    private const int BatchesInFlight = 16;

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(5));

    private readonly InFlightGate _gate = new(options.InFlightMax, InFlightBytesMax);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int _batchRows =
        (int)Math.Clamp(Math.Min(options.InFlightMax, options.RowsPerSecond ?? long.MaxValue) / BatchesInFlight, 1, BatchRowsMax);
    private readonly RowRate _rate = new(options.RowsPerSecond, time);
    private long _timestamp;
    private RowBatch? _batch;
    private (Token Token, Task Written) _last = (default, Task.CompletedTask);
    private long _written;
    private long _refused;

    public long Written => Interlocked.Read(ref _written);

    /// <summary>The number of rows that the server rejected.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>The error that has stopped all further writes, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>Adds a row, and completes when there is room for the next. Of two rows with the same key, the later one wins if the two are added
    /// consecutively, or if all earlier rows were answered before the later one is added.</summary>
    public async Task SendAsync(OutgoingRow row)
    {
        if (_batch is { } before && !before.TryAdd(row))
        {
            _batch = null;
            await SendBatchAsync(before);
        }

        if (_batch is null)
        {
            _batch = new RowBatch(_batchRows, isOfOnePartition: table.IsLeaderBased);
            _batch.TryAdd(row);
        }

        if (_batch.IsFull)
        {
            var full = _batch;
            _batch = null;
            await SendBatchAsync(full);
        }
    }

    /// <summary>Sends the pending batch and waits for all responses.</summary>
    public async Task DrainAsync()
    {
        if (_batch is { } last)
        {
            _batch = null;
            await SendBatchAsync(last);
        }

        await _gate.DrainAsync();
    }

    /// <summary>Cancels all further retries.</summary>
    public void Stop() => _stopping.Cancel();

    public void Dispose() => _stopping.Dispose();

    private static bool IsTransient(CqlErrorException e) => e.CodeName is "Overloaded" or "Unavailable" or "IsBootstrapping" or "WriteTimeout" or "WriteFailure" or "ServerError";

    private async Task SendBatchAsync(RowBatch batch)
    {
        await _gate.EnterAsync(batch.Rows.Count, batch.Bytes);

        // The timestamp is taken after all waits, since the cluster refuses one that is minutes old.
        var admitted = _rate.WaitAsync(batch.Rows.Count, _stopping.Token);
        await Task.WhenAny(admitted);
        _timestamp = Math.Max(_timestamp + 1, time.Microseconds());
        var before = (table.IsLeaderBased || table.HasServerTimestamps) && batch.Token == _last.Token ? _last.Written : Task.CompletedTask;

        // The write is not awaited here. It always calls _gate.Leave when it ends, so _gate.DrainAsync waits for it.
        _last = (batch.Rows[^1].Place.Token, WriteAfterAsync(Task.WhenAll(admitted, before), batch, _timestamp));
    }

    private async Task WriteAfterAsync(Task before, RowBatch batch, long timestamp)
    {
        try
        {
            await before;
            await WriteAsync(batch.Rows, timestamp);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            // The file of rejected rows cannot be written, or the import was cancelled.
            Failure ??= e.Message;
        }
        finally
        {
            _gate.Leave(batch.Rows.Count, batch.Bytes);
        }
    }

    /// <summary>Writes the rows, retrying until they succeed, are rejected permanently, or run out of attempts.</summary>
    private async Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
    {
        for (var attempt = 1; Failure is null; attempt++)
        {
            string problem;
            try
            {
                await writer.WriteAsync(rows, timestamp);
                Interlocked.Add(ref _written, rows.Count);
                return;
            }
            catch (CqlErrorException e) when (IsTransient(e))
            {
                problem = $"{e.CodeName}: {e.Message}";
            }
            catch (CqlErrorException e) when (e.CodeName == "Unauthorized" || e.Message.Contains(TimestampLimits.Setting))
            {
                // No row is to blame, and none would be accepted.
                Failure ??= e.Message;
                return;
            }
            catch (CqlErrorException) when (rows.Count > 1)
            {
                // Either one row or the batch as a whole was rejected. Retry each row on its own.
                await Task.WhenAll(rows.Select(row => WriteAsync([row], timestamp)));
                return;
            }
            catch (CqlErrorException e)
            {
                Interlocked.Increment(ref _refused);
                refuse(rows[0], e.Message);
                return;
            }
            catch (IOException e)
            {
                problem = e.Message;
            }

            if (attempt == options.AttemptsMax)
            {
                Failure ??= problem;
                return;
            }

            await Task.Delay(Backoff.After(attempt - 1), time, _stopping.Token);
        }
    }
}
