using System.Buffers;
using System.Runtime.CompilerServices;
using Coterie.Model.Pooling;

namespace Coterie;

/// <summary>A <c>Write</c> extension that Coterie uses instead of the one in <see cref="BuffersExtensions"/>. It reserves space for the whole value at once, so
/// that a growing buffer is not copied again for each chunk.</summary>
public static class BufferWriting
{
    public static void Write(this IBufferWriter<byte> destination, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(destination.Room(bytes.Length));
        destination.Wrote(bytes.Length);
    }

    /// <summary><c>GetSpan</c> without an interface call for the usual buffer. Such a call costs more than writing a field.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static Span<byte> Room(this IBufferWriter<byte> destination, int bytes) =>
        destination is PooledBuffer pooled ? pooled.GetSpan(bytes) : destination.GetSpan(bytes);

    /// <summary><c>Advance</c>, in the same way as <see cref="Room"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static void Wrote(this IBufferWriter<byte> destination, int bytes)
    {
        if (destination is PooledBuffer pooled)
        {
            pooled.Advance(bytes);
        }
        else
        {
            destination.Advance(bytes);
        }
    }
}
