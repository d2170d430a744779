using Coterie.Model.Wire;

namespace Coterie.Model.Types;

/// <summary>Iterates over the elements of a serialized vector without allocating.</summary>
/// <param name="elementLength">The fixed length of each element; 0 if each has a length prefix.</param>
public ref struct VectorReader(ReadOnlySpan<byte> value, int elementLength, int dimensions)
{
    private ReadOnlySpan<byte> _rest = value;
    private int _left = dimensions;

    public ReadOnlySpan<byte> Current { get; private set; }

    /// <exception cref="MalformedDataException">The vector is truncated or has trailing bytes.</exception>
    public bool MoveNext()
    {
        if (_left == 0)
        {
            return _rest.IsEmpty ? false : throw new MalformedDataException($"A vector has {_rest.Length} bytes too many.");
        }

        var length = elementLength > 0 ? (ulong)elementLength : Vint.Read(ref _rest);
        if (length > (ulong)_rest.Length)
        {
            throw new MalformedDataException("A vector ends too early.");
        }

        Current = _rest[..(int)length];
        _rest = _rest[(int)length..];
        _left--;
        return true;
    }
}
