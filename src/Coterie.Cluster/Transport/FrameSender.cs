using System.IO.Pipelines;
using Coterie.Model;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Transport;

/// <summary>How an append ended.</summary>
internal enum AppendResult
{
    Appended,

    /// <summary>No room: the peer does not read fast enough.</summary>
    Full,

    /// <summary>The connection has ended.</summary>
    Closed,
}

/// <summary>
/// The sending half of one connection. Anyone appends frames to a buffer under a short lock; one loop takes all that has gathered and
/// sends it with one flush. The cost of small messages is the system call, not the bytes, so what comes while a flush is on its way shares the next.
/// </summary>
/// <remarks>
/// Rejected: a channel of frames (an object and a wake-up per message), writing into the pipe under the lock (a pipe that is being flushed must
/// not be written to). Invariant: <see cref="_filled"/> + <see cref="_flushing"/> ≤ the bound, or there is but one frame.
/// </remarks>
internal sealed class FrameSender(MonotonicClock clock, TransportCounters counters, int bytesMax)
{
    // Small, since in a large cluster most connections carry little. It grows with what is sent.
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

    /// <summary>Of what has left in parts. Rises while there is more than one flush can carry, and the peer takes it.</summary>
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

    /// <summary>Copies the frame. <paramref name="header"/>'s time of sending is filled in here, from <paramref name="now"/>.</summary>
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

    /// <summary>Nothing is taken any more, and the loop ends.</summary>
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

    /// <summary>Sends what is appended until <see cref="Close"/> or until the connection takes no more.</summary>
    public async Task RunAsync(PipeWriter output)
    {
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

            counters.Flushed(frames, count);
            for (var sent = 0; sent < count; sent += Limits.FlushedBytesMax)
            {
                output.Write(buffer.AsSpan(sent, Math.Min(count - sent, Limits.FlushedBytesMax)));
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
