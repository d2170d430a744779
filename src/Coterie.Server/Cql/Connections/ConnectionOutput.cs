using System.IO.Pipelines;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Server.Cql.Connections;

/// <summary>A connection's output buffer and its single flusher. Any thread can append responses. The flusher takes the whole buffer at once, so everything
/// that arrived during the previous flush costs one system call.</summary>
/// <remarks>Invariant: only whole frames are appended, under the lock. Above <see cref="Limits.CqlUnreadBytesPause"/> of unsent output, the connection stops
/// reading requests. Above <see cref="Limits.CqlUnreadBytesMax"/>, or if a flush stalls too long (<see cref="StalledFor"/>), the connection is dropped. An idle
/// connection holds no buffer. Flushing on the appending thread would cost one system call per response under concurrency.</remarks>
internal sealed class ConnectionOutput
{
    private readonly TrackedLock _gate = new();
    private readonly PipeWriter _writer;
    private readonly Session _session;
    private readonly TimeProvider _time;
    private readonly ServerCounters _counters;
    private readonly Completion<bool> _wake = new();
    private byte[] _filling = [];
    private int _filled;
    private bool _flusherSleeps;
    private bool _closed;
    private bool _finishing;
    private long _flushBegan;
    private TaskCompletionSource? _room;
    private SegmentWriter? _segments;

    public ConnectionOutput(PipeWriter writer, Session session, TimeProvider time, ServerCounters counters)
    {
        _writer = writer;
        _session = session;
        _time = time;
        _counters = counters;
    }

    public enum AppendResult
    {
        Appended,

        /// <summary>The connection is closed: the response is dropped.</summary>
        Closed,

        /// <summary>The unread responses are over their limit or do not fit in the heap, so the connection must be aborted.</summary>
        OverLimit,
    }

    /// <summary>Whether the unsent output is small enough for the connection to read more requests.</summary>
    public bool HasRoom => _closed || Volatile.Read(ref _filled) <= Limits.CqlUnreadBytesPause;

    public AppendResult Append(ReadOnlySpan<byte> frames)
    {
        var wakes = false;
        using (_gate.Enter())
        {
            if (_closed)
            {
                return AppendResult.Closed;
            }

            if ((long)_filled + frames.Length > Limits.CqlUnreadBytesMax)
            {
                return AppendResult.OverLimit;
            }

            try
            {
                PooledArray.Reserve(ref _filling, _filled, frames.Length);
            }
            catch (OutOfMemoryException)
            {
                return AppendResult.OverLimit;
            }

            frames.CopyTo(_filling.AsSpan(_filled));
            _filled += frames.Length;
            wakes = _flusherSleeps;
            _flusherSleeps = false;
        }

        if (wakes)
        {
            _wake.SetResult(true);
        }

        return AppendResult.Appended;
    }

    /// <summary>Completes when the unsent output is small enough for the connection to read more requests.</summary>
    public ValueTask WaitForRoomAsync()
    {
        using (_gate.Enter())
        {
            if (HasRoom)
            {
                return ValueTask.CompletedTask;
            }

            _room ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return new ValueTask(_room.Task);
        }
    }

    /// <summary>How long the flush under way has been waiting for the client; zero if there is none.</summary>
    public TimeSpan StalledFor()
    {
        var began = Volatile.Read(ref _flushBegan);
        return began == 0 ? TimeSpan.Zero : _time.GetElapsedTime(began);
    }

    /// <summary>Tells the flusher to write the remaining output and stop.</summary>
    public void Finish()
    {
        bool wakes;
        using (_gate.Enter())
        {
            _finishing = true;
            wakes = _flusherSleeps;
            _flusherSleeps = false;
        }

        if (wakes)
        {
            _wake.SetResult(true);
        }
    }

    /// <summary>The flusher: runs until <see cref="Finish"/>, or until the client is gone.</summary>
    public async Task RunAsync()
    {
        try
        {
            while (true)
            {
                if (await NextAsync() && !EventLoop.IsCurrent)
                {
                    // The flusher was idle. The response that woke it is often the first of many that are ready on the same thread.
                    // Yielding queues it behind them in the thread pool, so that one flush sends them all. An event loop has done that already.
                    await Task.Yield();
                }

                var (bytes, count) = Swap();
                if (count == 0)
                {
                    return;
                }

                var segments = CurrentSegmentWriter();
                for (var sent = 0; sent < count;)
                {
                    sent += segments?.Write(_writer, bytes.AsSpan(sent, count - sent)) ?? Write(bytes.AsSpan(sent, count - sent));
                    Volatile.Write(ref _flushBegan, Math.Max(1, _time.GetTimestamp()));
                    var result = await _writer.FlushAsync();
                    Volatile.Write(ref _flushBegan, 0);
                    _counters.Flushes.Increment();
                    if (result.IsCompleted || result.IsCanceled)
                    {
                        return;
                    }
                }

                PooledArray.Release(ref bytes);
            }
        }
        finally
        {
            Volatile.Write(ref _flushBegan, 0);
            Close();
        }
    }

    /// <summary>Completes when there is output to flush or the output is finished. Returns true if it had to wait.</summary>
    private ValueTask<bool> NextAsync()
    {
        using (_gate.Enter())
        {
            if (_filled > 0 || _finishing)
            {
                return new ValueTask<bool>(false);
            }

            _flusherSleeps = true;
            return _wake.Next();
        }
    }

    /// <summary>The v5 segment writer; null until the session enables segments, just before STARTUP's response is queued. Call between frames.</summary>
    private SegmentWriter? CurrentSegmentWriter() => _session.UsesSegments ? _segments ??= new SegmentWriter(_session.Compresses) : null;

    /// <summary>Writes at most one flush's worth of bytes to the pipe, and returns the count.</summary>
    private int Write(ReadOnlySpan<byte> frames)
    {
        var length = Math.Min(frames.Length, Limits.FlushedBytesMax);
        _writer.Write(frames[..length]);
        return length;
    }

    private (byte[] Bytes, int Count) Swap()
    {
        TaskCompletionSource? room;
        (byte[], int) taken;
        using (_gate.Enter())
        {
            taken = (_filling, _filled);
            if (_filled > 0)
            {
                _filling = [];
                _filled = 0;
            }

            room = _room;
            _room = null;
        }

        room?.SetResult();
        return taken;
    }

    private void Close()
    {
        TaskCompletionSource? room;
        using (_gate.Enter())
        {
            _closed = true;
            room = _room;
            _room = null;
            PooledArray.Release(ref _filling);
            _filled = 0;
        }

        room?.SetResult();
    }
}
