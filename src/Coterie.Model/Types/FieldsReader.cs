using System.Buffers.Binary;

namespace Coterie.Model.Types;

/// <summary>Reads the fields of a tuple or UDT value. Each has a length prefix, −1 for null. Missing trailing fields are null.</summary>
public ref struct FieldsReader(ReadOnlySpan<byte> value)
{
    private ReadOnlySpan<byte> _rest = value;

    /// <summary>Whether unread bytes remain.</summary>
    public readonly bool HasMore => !_rest.IsEmpty;

    /// <summary>Reads the field at an index. Returns false if it is null or missing.</summary>
    /// <exception cref="MalformedDataException">A field's length exceeds the data.</exception>
    public static bool TryGet(ReadOnlySpan<byte> value, int place, out ReadOnlySpan<byte> field)
    {
        var reader = new FieldsReader(value);
        for (; place > 0; place--)
        {
            reader.TryNext(out _);
        }

        return reader.TryNext(out field);
    }

    /// <summary>Reads the next field. Returns false if it is null or missing.</summary>
    /// <exception cref="MalformedDataException">A field's length exceeds the data.</exception>
    public bool TryNext(out ReadOnlySpan<byte> field)
    {
        field = default;
        if (_rest.IsEmpty)
        {
            return false;
        }

        if (_rest.Length < sizeof(int))
        {
            throw new MalformedDataException("A field ends too early.");
        }

        var length = BinaryPrimitives.ReadInt32BigEndian(_rest);
        _rest = _rest[sizeof(int)..];
        if (length < 0)
        {
            return false;
        }

        if (length > _rest.Length)
        {
            throw new MalformedDataException("A field ends too early.");
        }

        field = _rest[..length];
        _rest = _rest[length..];
        return true;
    }
}
