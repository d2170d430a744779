using System.Buffers;
using Coterie.Model.Pooling;

namespace Coterie.Cluster.Transport;

/// <summary>
/// Splits a stream of bytes into frames. A contiguous frame is not copied. A large one is assembled as it arrives, so that the caller
/// buffers little of it.
/// </summary>
internal sealed class FrameSplitter(IFrameReceiver receiver)
{
    /// <summary>How much of a frame must have arrived before a buffer of its declared size is allocated.</summary>
    private const int GatheredBytesMin = 64 * 1024;

    private byte[] _gathered = [];
    private int _size;
    private int _filled;
    private long _largeBytes;

    /// <summary>The total bytes of frames received in several parts. Rises while such a frame is arriving.</summary>
    public long LargeBytes => Volatile.Read(ref _largeBytes);

    /// <summary>Whether a large frame has arrived in part.</summary>
    public bool IsGathering => _size > 0;

    /// <summary>Passes the complete frames to the receiver. The bytes left in the buffer must start the next call's.</summary>
    /// <returns>The number of frames.</returns>
    /// <exception cref="MalformedDataException">The bytes are not a valid frame.</exception>
    public int TakeFrames(ref ReadOnlySequence<byte> buffer)
    {
        var frames = 0;
        while (_size > 0 ? TryGather(ref buffer) : TryTake(ref buffer))
        {
            frames++;
        }

        return frames;
    }

    /// <summary>Frees the buffer of an incomplete frame, when the stream has ended.</summary>
    public void Release() => PooledArray.Release(ref _gathered);

    private bool TryTake(ref ReadOnlySequence<byte> buffer)
    {
        var size = PeerFrame.SizeOf(buffer);
        if (size > 0 && buffer.FirstSpan.Length >= size)
        {
            Receive(buffer.FirstSpan[..size]);
            buffer = buffer.Slice(size);
            return true;
        }

        if (size == 0 || buffer.Length < Math.Min(size, GatheredBytesMin))
        {
            return false;
        }

        (_gathered, _size, _filled) = (PooledArray.Rent(size), size, 0);
        return TryGather(ref buffer);
    }

    /// <summary>
    /// Copies more bytes of a large frame, and delivers the frame once it is whole. Returns false if it is still incomplete.
    /// </summary>
    private bool TryGather(ref ReadOnlySequence<byte> buffer)
    {
        var part = buffer.Slice(0, Math.Min(buffer.Length, _size - _filled));
        part.CopyTo(_gathered.AsSpan(_filled));
        _filled += (int)part.Length;
        Volatile.Write(ref _largeBytes, _largeBytes + part.Length);
        buffer = buffer.Slice(part.End);
        if (_filled < _size)
        {
            return false;
        }

        Receive(_gathered.AsSpan(0, _size));
        _size = 0;
        PooledArray.Release(ref _gathered);
        return true;
    }

    private void Receive(ReadOnlySpan<byte> frame)
    {
        var header = PeerFrame.Read(frame, out var body);
        receiver.OnFrame(header, body);
    }
}
