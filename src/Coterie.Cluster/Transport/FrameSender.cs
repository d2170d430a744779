using System.IO.Pipelines;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Transport;

/// <summary>The result of queueing a frame or request.</summary>
internal enum AppendResult
{
    Appended,

    /// <summary>No room: the peer does not read fast enough.</summary>
    Full,

    /// <summary>The connection is closed.</summary>
    Closed,
}

/// <summary>
/// The sending half of a connection. Any thread appends frames to a buffer under a short lock, and one loop sends the whole buffer with one
/// flush. Small messages cost mostly system calls, so frames that arrive during a flush share the next one.
/// </summary>
/// <remarks>
/// A channel of frames would cost an object and a wake-up per message, and a pipe must not be written to during a flush. Invariant:
/// <see cref="_filled"/> + <see cref="_flushing"/> ≤ the bound, unless there is only one frame.
/// </remarks>
internal sealed class FrameSender(MonotonicClock clock, TransportCounters counters, int bytesMax)
{
    // Small, because most connections in a large cluster carry little. The buffer grows on demand.
    private const int InitialBytes = 1024;
    private const int KeptBytes = 1024 * 1024;

    private readonly TrackedLock _lock = new();
    private readonly AsyncSignal _signal = new();
    private byte[] _filling = new byte[InitialBytes];
    private byte[] _spare = new byte[InitialBytes];
    private int _filled;
    private int _frames;
    private int _flushing;
    private bool _closed;
    private long _largeBytes;

    /// <summary>The total bytes sent from buffers too large for one flush. Rises while the peer is receiving such a buffer.</summary>
    public long LargeBytes => Volatile.Read(ref _largeBytes);

    /// <summary>Bytes appended and not yet taken by the network.</summary>
    public int QueuedBytes
    {
        get
        {
            using (_lock.Enter())
            {
                return _filled + _flushing;
            }
        }
    }

    /// <summary>Copies the frame into the buffer, setting the send time of <paramref name="header"/> from <paramref name="now"/>.</summary>
    public AppendResult TryAppend(in PeerFrameHeader header, ReadOnlySpan<byte> body, long now)
    {
        var size = PeerFrame.HeaderBytes + body.Length;
        bool first;
        using (_lock.Enter())
        {
            if (_closed)
            {
                return AppendResult.Closed;
            }

            var queued = (long)_filled + _flushing;
            if (queued > 0 && queued + size > bytesMax)
            {
                return AppendResult.Full;
            }

            PooledArray.Reserve(ref _filling, _filled, size);
            first = _filled == 0;
            _filled += PeerFrame.Write(_filling.AsSpan(_filled), header with { SentAt = clock.WireTime(now) }, body);
            _frames++;
        }

        if (first)
        {
            _signal.Set();
        }

        return AppendResult.Appended;
    }

    /// <summary>Rejects further frames and ends the send loop.</summary>
    public void Close()
    {
        using (_lock.Enter())
        {
            _closed = true;
            _filled = 0;
            _frames = 0;
        }

        _signal.Set();
    }

    /// <summary>Sends appended frames until <see cref="Close"/> is called or the connection ends.</summary>
    public async Task RunAsync(PipeWriter output, PeerRoute route)
    {
        using var compressor = new FrameCompressor();
        while (true)
        {
            var (buffer, count, frames, closed) = Take();
            if (closed)
            {
                return;
            }

            if (count == 0)
            {
                await _signal.WaitAsync();
                continue;
            }

            counters.Flushed(frames);
            var isCompressed = route.IsCompressed && count >= FrameCompressor.BytesMin;
            for (var sent = 0; sent < count; sent += Limits.FlushedBytesMax)
            {
                var piece = buffer.AsSpan(sent, Math.Min(count - sent, Limits.FlushedBytesMax));
                route.CountSent(isCompressed ? compressor.Write(piece, output) : Copy(piece, output));
                var flush = await output.FlushAsync();
                if (flush.IsCompleted || flush.IsCanceled)
                {
                    Close();
                    return;
                }

                Volatile.Write(ref _largeBytes, _largeBytes + (count > Limits.FlushedBytesMax ? Limits.FlushedBytesMax : 0));
            }

            Flushed();
        }
    }

    private static int Copy(ReadOnlySpan<byte> piece, PipeWriter output)
    {
        output.Write(piece);
        return piece.Length;
    }

    private (byte[] Buffer, int Count, int Frames, bool Closed) Take()
    {
        using (_lock.Enter())
        {
            var taken = (_filling, _filled, _frames, _closed);
            if (_filled > 0)
            {
                _flushing = _filled;
                var next = _spare.Length > KeptBytes ? new byte[InitialBytes] : _spare;
                _spare = _filling;
                _filling = next;
                _filled = 0;
                _frames = 0;
            }

            return taken;
        }
    }

    private void Flushed()
    {
        using (_lock.Enter())
        {
            _flushing = 0;
        }
    }
}
