using System.Collections.Concurrent;
using System.Diagnostics;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Lab;

/// <summary>One write of a lab, or the read after it, and its outcome. Times are relative to the start of the lab.</summary>
/// <param name="Number">The write's sequence number in its stream.</param>
/// <param name="Due">The scheduled send time, whether or not the cluster kept up. Latency is measured from it.</param>
/// <param name="Ended">The time at which the client learned the outcome.</param>
/// <param name="FailedAt">See <see cref="LabAnswer.FailedAt"/>.</param>
public readonly record struct LabWrite(
    long Number, TimeSpan Due, TimeSpan Ended, LabOutcome Outcome, string? Reason, string? FailedAt = null);

/// <summary>Sends a workload's writes, at a fixed rate or in a closed loop, records each outcome, and verifies them afterwards.</summary>
public sealed class LabWrites : IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly IWorkload _workload;
    private readonly LabLoad _load;
    private readonly long _began;
    private readonly LabSession _session;
    private readonly WorkloadReader _reader;
    private readonly SemaphoreSlim _room;
    private readonly List<LabWrite> _writes = [];
    private readonly List<Task> _unanswered = [];
    private readonly ConcurrentQueue<LabWrite> _reads = new();
    private readonly ConcurrentQueue<long> _missedByReads = new();
    private volatile Check? _check;

    /// <param name="began">The start of the lab, as a <see cref="Stopwatch"/> timestamp.</param>
    public LabWrites(IWorkload workload, LabLoad load, long began)
    {
        _workload = workload;
        _load = load;
        _began = began;
        _room = new SemaphoreSlim(load.InFlightMax, load.InFlightMax);
        _session = new LabSession(load.Servers, load.ConnectionsPerNode, load.Credentials);
        _reader = new WorkloadReader(_session, load.ReadLevel);
    }

    /// <summary>Optional. Called as each write ends, one call at a time and in that order. It must return quickly.</summary>
    public Action<LabWrite>? Ended { get; init; }

    /// <summary>The number of writes sent so far.</summary>
    public int Count
    {
        get
        {
            lock (_writes)
            {
                return _writes.Count;
            }
        }
    }

    /// <summary>The time since the start of the lab.</summary>
    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_began);

    /// <summary>All writes sent so far, in the order in which they were sent.</summary>
    public IReadOnlyList<LabWrite> Written
    {
        get
        {
            lock (_writes)
            {
                return [.. _writes];
            }
        }
    }

    /// <summary>The reads that have ended. There are none without <see cref="LabLoad.HasReads"/>.</summary>
    public IReadOnlyList<LabWrite> Reads => [.. _reads];

    /// <summary>The progress of the latest check; null before the first.</summary>
    public LabProgress? Checked => _check is { } check ? new LabProgress(check.Reader.Ended, check.Reads) : null;

    /// <summary>Waits for connections to this many nodes. A timeout is not an error, since a missing node may come up later.</summary>
    public async Task ConnectedAsync(int nodes, CancellationToken cancellationToken)
    {
        using var maxWait = new CancellationTokenSource(ConnectTimeout);
        while (_session.Connected < nodes && !maxWait.IsCancellationRequested)
        {
            await Task.Delay(ConnectPause, cancellationToken);
        }
    }

    /// <summary>Writes until <paramref name="stop"/> is cancelled, then waits for the requests in flight.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await (_load.Rate is { } rate ? RunAtAsync(rate, stop) : RunAtOnceAsync(stop));
        await Task.WhenAll(_unanswered);
    }

    /// <summary>Reads all writes back and verifies them. It can be repeated.</summary>
    public async Task<LabFindings> CheckAsync(CancellationToken cancellationToken)
    {
        var findings = new LabFindings();
        foreach (var number in _missedByReads)
        {
            findings.AddLost($"{number}, in the read after its acknowledgement");
        }

        var check = _check = new Check(new WorkloadReader(_session, _load.ReadLevel), _workload.ReadsOfCheck);
        await _workload.CheckAsync(check.Reader, findings, cancellationToken);
        return findings;
    }

    public async ValueTask DisposeAsync()
    {
        await _session.DisposeAsync();
        _room.Dispose();
    }

    private async Task RunAtAsync(double rate, CancellationToken stop)
    {
        var started = Elapsed;
        using var timer = new PeriodicTimer(Pace);
        for (var number = 0L; !stop.IsCancellationRequested;)
        {
            var due = (long)((Elapsed - started).TotalSeconds * rate);
            for (; number < due && !stop.IsCancellationRequested; number++)
            {
                await Task.WhenAny(_room.WaitAsync(stop));
                if (!stop.IsCancellationRequested)
                {
                    _unanswered.Add(WriteAsync(number, started + TimeSpan.FromSeconds(number / rate)));
                }
            }

            Forget();
            await Task.WhenAny(timer.WaitForNextTickAsync(stop).AsTask());
        }
    }

    private async Task RunAtOnceAsync(CancellationToken stop)
    {
        for (var number = 0L; ; number++)
        {
            await Task.WhenAny(_room.WaitAsync(stop));
            if (stop.IsCancellationRequested)
            {
                return;
            }

            _unanswered.Add(WriteAsync(number, Elapsed));
            if (_unanswered.Count > 2 * _load.InFlightMax)
            {
                Forget();
            }
        }
    }

    /// <summary>Drops the tasks that succeeded. Faulted ones are kept, so that their exceptions surface.</summary>
    private void Forget() => _unanswered.RemoveAll(static write => write.IsCompletedSuccessfully);

    private async Task WriteAsync(long number, TimeSpan due)
    {
        lock (_writes)
        {
            _writes.Add(new LabWrite(number, due, TimeSpan.MaxValue, LabOutcome.Pending, null));
        }

        var answer = _workload.Interpret(number, await _session.AskAsync(_workload.Next(number), _load.Level));
        lock (_writes)
        {
            var write = new LabWrite(number, due, Elapsed, answer.Outcome, answer.Reason, answer.FailedAt);
            _writes[(int)number] = write;
            Ended?.Invoke(write);
        }

        _room.Release();
        var read = _load.HasReads && answer.Outcome == LabOutcome.Acknowledged ? _workload.ReadOf(number) : null;
        await _workload.EndedAsync(number, answer, _reader);
        if (read is not null)
        {
            await ReadAsync(number, read.Value);
        }
    }

    private async Task ReadAsync(long number, WorkloadRead read)
    {
        var sent = Elapsed;
        var answer = await _session.AskAsync(new WorkloadWrite(read.Statement), _load.ReadLevel);
        _reads.Enqueue(new LabWrite(number, sent, Elapsed, answer.Outcome, answer.Reason, answer.FailedAt));
        if (read.MustFindRow && answer.Result is { Rows.Count: 0 })
        {
            _missedByReads.Enqueue(number);
        }
    }

    private sealed record Check(WorkloadReader Reader, int Reads);
}
