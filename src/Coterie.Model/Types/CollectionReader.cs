using System.Buffers.Binary;

namespace Coterie.Model.Types;

/// <summary>Iterates over a serialized collection without allocating. A map yields keys and values alternately.</summary>
public ref struct CollectionReader
{
    private readonly int _values;
    private readonly bool _withNulls;
    private ReadOnlySpan<byte> _rest;
    private int _read;

    /// <param name="width">The number of values per element: 2 for a map, otherwise 1.</param>
    /// <param name="withNulls">Whether to allow nulls, as in a list of values to compare with. A real collection cannot have any.</param>
    /// <exception cref="MalformedDataException">The element count does not fit the data.</exception>
    public CollectionReader(ReadOnlySpan<byte> value, int width, bool withNulls = false)
    {
        _withNulls = withNulls;
        if (value.Length < sizeof(int))
        {
            throw new MalformedDataException("A collection is too short for its count.");
        }

        Count = BinaryPrimitives.ReadInt32BigEndian(value);
        _rest = value[sizeof(int)..];
        if (Count < 0 || (long)Count * width * sizeof(int) > _rest.Length)
        {
            throw new MalformedDataException($"A collection of {value.Length} bytes cannot have {Count} elements.");
        }

        _values = Count * width;
    }

    /// <summary>The number of elements, or of entries for a map.</summary>
    public int Count { get; }

    public ReadOnlySpan<byte> Current { get; private set; }

    public bool IsNull { get; private set; }

    /// <exception cref="MalformedDataException">A length is invalid, an element is null, or bytes are left over.</exception>
    public bool MoveNext()
    {
        if (_read == _values)
        {
            return _rest.IsEmpty ? false : throw new MalformedDataException($"A collection has {_rest.Length} bytes too many.");
        }

        if (_rest.Length < sizeof(int))
        {
            throw new MalformedDataException("A collection ends too early.");
        }

        var length = BinaryPrimitives.ReadInt32BigEndian(_rest);
        IsNull = _withNulls && length == -1;
        length = IsNull ? 0 : length;
        if (length < 0 || length > _rest.Length - sizeof(int))
        {
            throw new MalformedDataException(length < 0 ? "A collection has a null inside." : "An element of a collection ends too early.");
        }

        Current = _rest.Slice(sizeof(int), length);
        _rest = _rest[(sizeof(int) + length)..];
        _read++;
        return true;
    }
}
