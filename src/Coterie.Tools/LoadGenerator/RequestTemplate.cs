using System.Buffers.Binary;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Tools.LoadGenerator;

/// <summary>
/// A prebuilt EXECUTE frame in which only the stream id, key and value are patched for each request. This keeps the load generator from
/// taking CPU time from servers on the same machine.
/// </summary>
internal sealed class RequestTemplate
{
    private const int StreamOffset = 2;
    private const long KeyMark = 0x0123_4567_89AB_CDEF;

    private readonly byte[] _frame;
    private readonly int _keyOffset;
    private readonly int _valueOffset;
    private readonly int _valueBytes;

    /// <param name="valueBytes">The size of the value, or 0 if the statement binds only the key.</param>
    public RequestTemplate(ReadOnlySpan<byte> id, ConsistencyLevel level, int valueBytes, bool valueFirst = false)
    {
        Span<byte> mark = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(mark, KeyMark);
        var value = new byte[valueBytes];
        var frame = new FrameWriter();
        var parameters = new RequestParameters(level) { SkipsMetadata = true };
        parameters.BeginExecute(frame, id);
        frame.WriteShort(valueBytes > 0 ? 2 : 1);
        frame.WriteBytes(valueFirst ? value : mark);
        if (valueBytes > 0)
        {
            frame.WriteBytes(valueFirst ? mark : value);
        }

        parameters.EndExecute(frame);
        _frame = frame.Written.ToArray();
        _keyOffset = _frame.AsSpan().LastIndexOf(mark);
        _valueOffset = valueFirst ? _keyOffset - sizeof(int) - valueBytes : _frame.Length - valueBytes;
        _valueBytes = valueBytes;
    }

    public int Length => _frame.Length;

    public void Write(Span<byte> destination, short stream, long key, ulong seed)
    {
        _frame.CopyTo(destination);
        BinaryPrimitives.WriteInt16BigEndian(destination[StreamOffset..], stream);
        BinaryPrimitives.WriteInt64BigEndian(destination[_keyOffset..], key);

        // Vary the first eight bytes, so that each write has a distinct value.
        if (_valueBytes >= sizeof(ulong))
        {
            BinaryPrimitives.WriteUInt64BigEndian(destination[_valueOffset..], seed);
        }
    }
}
