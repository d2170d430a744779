using System.Buffers.Binary;

namespace Coterie.Protocol;

/// <summary>Operations on serialized values that do not decode them.</summary>
public static class WireValues
{
    /// <summary>
    /// Removes trailing null fields from the tuples and user-defined types in a value. A value written before a field was added omits that
    /// field, while another server may write a null there; the two are equal.
    /// </summary>
    public static ReadOnlyMemory<byte> WithoutNullsAtEnd(WireType type, ReadOnlyMemory<byte> value)
    {
        if (value.IsEmpty || !HasFields(type))
        {
            return value;
        }

        var isCollection = type.Fields is null;
        var parts = new List<byte[]?>();
        var rest = value[(isCollection ? sizeof(int) : 0)..];
        for (var i = 0; !rest.IsEmpty; i++)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(rest.Span);
            rest = rest[sizeof(int)..];
            var of = isCollection ? (type.Second is not null && i % 2 == 1 ? type.Second : type.First!) : type.Fields![i].Type;
            parts.Add(length < 0 ? null : WithoutNullsAtEnd(of, rest[..length]).ToArray());
            rest = rest[Math.Max(0, length)..];
        }

        while (!isCollection && parts.Count > 0 && parts[^1] is null)
        {
            parts.RemoveAt(parts.Count - 1);
        }

        return Join(isCollection ? value[..sizeof(int)] : default, parts);
    }

    private static bool HasFields(WireType? type) => type is not null && (type.Fields is not null || HasFields(type.First) || HasFields(type.Second));

    private static byte[] Join(ReadOnlyMemory<byte> head, List<byte[]?> parts)
    {
        var joined = new byte[head.Length + parts.Sum(static part => sizeof(int) + (part?.Length ?? 0))];
        head.CopyTo(joined);
        var at = head.Length;
        foreach (var part in parts)
        {
            BinaryPrimitives.WriteInt32BigEndian(joined.AsSpan(at), part?.Length ?? -1);
            part?.CopyTo(joined, at + sizeof(int));
            at += sizeof(int) + (part?.Length ?? 0);
        }

        return joined;
    }
}
