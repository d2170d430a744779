using System.Buffers;

namespace Coterie.Model.Pooling;

/// <summary>
/// A growable single-owner buffer over a <see cref="PooledArray"/>, which pooled objects keep between uses. <see cref="Clear"/> empties it,
/// and releases the array if a large message has made it too big to keep.
/// </summary>
public sealed class PooledBuffer : IBufferWriter<byte>
{
    private const int KeptBytesMax = 64 * 1024;

    private byte[] _array = [];
    private int _written;

    public int Length => _written;

    public ReadOnlySpan<byte> Span => _array.AsSpan(0, _written);

    public ReadOnlyMemory<byte> Memory => _array.AsMemory(0, _written);

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(_array.Length - _written));
        _written += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _array.AsMemory(_written);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _array.AsSpan(_written);
    }

    /// <summary>Discards everything after the first <paramref name="length"/> bytes.</summary>
    public void Truncate(int length)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)length, (uint)_written);
        _written = length;
    }

    public void Clear()
    {
        _written = 0;
        if (_array.Length > KeptBytesMax)
        {
            Release();
        }
    }

    /// <summary>Returns the array to the pool. Optional: the GC collects arrays that are never returned.</summary>
    public void Release()
    {
        _written = 0;
        PooledArray.Release(ref _array);
    }

    private void Reserve(int more) => PooledArray.Reserve(ref _array, _written, more);
}
