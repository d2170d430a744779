using Coterie.Clients.Cql;
using Coterie.Model.Ids;

namespace Coterie.Tools.Copy;

/// <summary>
/// Has many rows written at once, in batches. What a cluster does not do because it is overloaded or not there is tried again, later and later; each batch has its timestamp from the start, so one that is written twice is written once.
/// </summary>
/// <param name="table">With a leader, a batch is of one partition. If the cluster assigns the timestamps, batches that share a partition go one after the other.</param>
internal sealed class RowSender(IRowWriter writer, ImportOptions options, CopyTable table, Action<OutgoingRow, string> refuse, TimeProvider time) : IDisposable
{
    private const long InFlightBytesMax = 32 * 1024 * 1024;
    private const int BatchRowsMax = 32;

    /// <summary>So many are under way at least: the cluster works on some while others travel.</summary>
    private const int BatchesInFlight = 16;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    private readonly InFlightGate _gate = new(options.InFlightMax, InFlightBytesMax);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int _batchRows = Math.Clamp(options.InFlightMax / BatchesInFlight, 1, BatchRowsMax);
    private long _timestamp = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
    private RowBatch? _batch;
    private (Token Token, Task Written) _last = (default, Task.CompletedTask);
    private long _written;
    private long _refused;

    public long Written => Interlocked.Read(ref _written);

    /// <summary>By the server.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>Why nothing more can be written; null: it can.</summary>
    public string? Failure { get; private set; }

    /// <summary>Comes back when there is room for another one. Of two rows with one key the later stands, if no others come between them or all before are answered.</summary>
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

    /// <summary>Until all are answered.</summary>
    public async Task DrainAsync()
    {
        if (_batch is { } last)
        {
            _batch = null;
            await SendBatchAsync(last);
        }

        await _gate.DrainAsync();
    }

    /// <summary>Tries nothing again from now on.</summary>
    public void Stop() => _stopping.Cancel();

    public void Dispose() => _stopping.Dispose();

    private static bool IsPassing(CqlErrorException e) => e.CodeName is "Overloaded" or "Unavailable" or "IsBootstrapping" or "WriteTimeout" or "WriteFailure" or "ServerError";

    private async Task SendBatchAsync(RowBatch batch)
    {
        await _gate.EnterAsync(batch.Rows.Count, batch.Bytes);
        var before = (table.IsLeaderBased || table.HasServerTimestamps) && batch.Token == _last.Token ? _last.Written : Task.CompletedTask;

        // The gate waits for it: what it holds there it gives back at its end, whatever happens.
        _last = (batch.Rows[^1].Place.Token, WriteAfterAsync(before, batch, _timestamp++));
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
            // The rows that are refused cannot be written down, or somebody has had enough.
            Failure ??= e.Message;
        }
        finally
        {
            _gate.Leave(batch.Rows.Count, batch.Bytes);
        }
    }

    /// <summary>Until they are written, refused for good, or given up.</summary>
    private async Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
    {
        var pause = FirstPause;
        for (var attempt = 1; Failure is null; attempt++)
        {
            string problem;
            try
            {
                await writer.WriteAsync(rows, timestamp);
                Interlocked.Add(ref _written, rows.Count);
                return;
            }
            catch (CqlErrorException e) when (IsPassing(e))
            {
                problem = $"{e.CodeName}: {e.Message}";
            }
            catch (CqlErrorException) when (rows.Count > 1)
            {
                // One of them is to blame, or the batch: each by itself.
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

            await Task.Delay(pause, time, _stopping.Token);
            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
        }
    }
}
