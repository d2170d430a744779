using System.Buffers;

namespace Coterie;

/// <summary>
/// Replaces the <c>Write</c> of <see cref="BuffersExtensions"/> throughout Coterie. It reserves all space at once, because a growing buffer
/// would otherwise copy its contents for each chunk.
/// </summary>
public static class BufferWriting
{
    public static void Write(this IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(destination.GetSpan(bytes.Length));
        destination.Advance(bytes.Length);
    }
}
