using System.Buffers;
using System.Buffers.Binary;

namespace Coterie.Model.Types;

/// <summary>Serializes a collection: write each value between <see cref="Next"/> and <see cref="End"/>, then copy it out.</summary>
public sealed class CollectionWriter
{
    private readonly int _width;
    private readonly ArrayBufferWriter<byte> _values = new();
    private readonly ArrayBufferWriter<byte> _current = new();
    private int _count;

    /// <param name="width">The number of values per element: 2 for a map, otherwise 1.</param>
    public CollectionWriter(int width) => _width = width;

    /// <summary>Returns the buffer for the next value.</summary>
    public IBufferWriter<byte> Next()
    {
        _current.ResetWrittenCount();
        return _current;
    }

    /// <exception cref="MalformedDataException">Too many elements.</exception>
    public void End() => Add(_current.WrittenSpan);

    /// <exception cref="MalformedDataException">Too many elements.</exception>
    public void Add(ReadOnlySpan<byte> value)
    {
        AddLength(value.Length);
        _values.Write(value);
    }

    /// <summary>Adds a null. Only valid in a list of values to compare with; see <see cref="CollectionReader"/>.</summary>
    /// <exception cref="MalformedDataException">Too many elements.</exception>
    public void AddNull() => AddLength(-1);

    public void CopyTo(IBufferWriter<byte> destination)
    {
        BinaryPrimitives.WriteInt32BigEndian(destination.GetSpan(sizeof(int)), _count / _width);
        destination.Advance(sizeof(int));
        destination.Write(_values.WrittenSpan);
    }

    private void AddLength(int length)
    {
        if (++_count > Limits.CollectionElementsMax * _width)
        {
            throw new MalformedDataException($"A collection has over {Limits.CollectionElementsMax} elements.");
        }

        BinaryPrimitives.WriteInt32BigEndian(_values.GetSpan(sizeof(int)), length);
        _values.Advance(sizeof(int));
    }
}
