using System.Buffers;

namespace Coterie;

/// <summary>A <c>Write</c> extension that Coterie uses instead of the one in <see cref="BuffersExtensions"/>. It reserves space for the whole value at once, so
/// that a growing buffer is not copied again for each chunk.</summary>
public static class BufferWriting
{
    public static void Write(this IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(destination.GetSpan(bytes.Length));
        destination.Advance(bytes.Length);
    }
}
