using System.Buffers;
using Coterie.Model.Pooling;

namespace Coterie.Model.Tests.Pooling;

public sealed class PooledBufferTests
{
    private const int Large = 3 * 1024 * 1024;

    [Fact]
    public void A_large_value_is_copied_once_despite_writes_before_and_after_it()
    {
        var buffer = new CountingBuffer();
        var value = new byte[Large];
        value[^1] = 7;
        buffer.Write([1, 2, 3]);
        buffer.Write(value);
        for (var i = 0; i < 100; i++)
        {
            buffer.Write([(byte)i]);
        }

        Assert.Equal(3 + Large + 100, buffer.Inner.Length);
        Assert.Equal([3, 0], buffer.Inner.Span.Slice(2, 2).ToArray());
        Assert.Equal([7, 0, 1], buffer.Inner.Span.Slice(3 + Large - 1, 3).ToArray());
        Assert.Equal(1, buffer.LargerArrays);
    }

    /// <summary>A buffer writer that counts how often its pooled buffer grows to a new capacity above <c>Large</c> bytes.</summary>
    private sealed class CountingBuffer : IBufferWriter<byte>
    {
        private int _capacity;

        public PooledBuffer Inner { get; } = new();

        public int LargerArrays { get; private set; }

        public void Advance(int count) => Inner.Advance(count);

        public Memory<byte> GetMemory(int sizeHint = 0) => throw new NotSupportedException();

        public Span<byte> GetSpan(int sizeHint = 0)
        {
            var room = Inner.GetSpan(sizeHint);
            if (room.Length + Inner.Length > Math.Max(_capacity, Large))
            {
                LargerArrays++;
            }

            _capacity = room.Length + Inner.Length;
            return room;
        }
    }
}
