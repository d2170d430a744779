using System.Buffers;

namespace Coterie.Model.Pooling;

/// <summary>A buffer for a result that can be far larger than the data that it is made from.</summary>
/// <remarks>Writing throws <see cref="InsufficientMemoryException"/> if <see cref="HeapRoom"/> does not let the buffer grow.</remarks>
public sealed class ResultBuffer : IBufferWriter<byte>
{
    private const int LengthMin = 256;

    private byte[] _array = [];
    private int _written;

    public ReadOnlyMemory<byte> Written => _array.AsMemory(0, _written);

    public void Clear() => _written = 0;

    public void Advance(int count) => _written += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var needed = (long)_written + Math.Max(sizeHint, 1);
        if (needed > _array.Length)
        {
            var length = Math.Max(needed, Math.Max(LengthMin, 2L * _array.Length));
            HeapRoom.Require(length);
            if (length > Array.MaxLength)
            {
                throw new InsufficientMemoryException("The result is too large for one buffer");
            }

            Array.Resize(ref _array, (int)length);
        }

        return _array.AsMemory(_written);
    }
}
