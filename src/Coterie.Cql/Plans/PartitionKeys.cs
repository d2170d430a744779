using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Keys;

namespace Coterie.Cql.Plans;

/// <summary>
/// The partition keys that a statement names. A one-column key is the value's bytes; a multi-column key is a <see cref="CompositeKey"/>.
/// </summary>
internal sealed class PartitionKeys
{
    private readonly ImmutableArray<KeyPart> _parts;

    public PartitionKeys(ImmutableArray<KeyPart> parts)
    {
        _parts = parts;
        IsSingle = parts.All(p => p.IsSingle);
    }

    /// <summary>True if every column is restricted by <c>=</c>.</summary>
    public bool IsSingle { get; }

    /// <summary>
    /// The key's token; requires <see cref="IsSingle"/>. An empty key names no partition, but gives the minimum token, so that a scan can
    /// start there.
    /// </summary>
    public Token Token(scoped in TermContext context)
    {
        var key = new ArrayBufferWriter<byte>();
        foreach (var part in _parts)
        {
            WritePart(part.Value(context), key);
        }

        return key.WrittenCount == 0 ? Model.Ids.Token.Minimum : Partitioner.TokenOf(key.WrittenSpan);
    }

    /// <summary>Writes the partition key; requires <see cref="IsSingle"/>.</summary>
    public void Write(scoped in TermContext context, ArrayBufferWriter<byte> destination)
    {
        var start = destination.WrittenCount;
        foreach (var part in _parts)
        {
            WritePart(part.Value(context), destination);
        }

        CheckLength(destination.WrittenCount - start);
    }

    /// <summary>All keys, in the order of their values.</summary>
    public List<byte[]> WriteAll(scoped in TermContext context)
    {
        var keys = new List<byte[]>();
        var buffer = new ArrayBufferWriter<byte>();
        foreach (var combination in KeyCombinations.Of(_parts, context))
        {
            buffer.ResetWrittenCount();
            foreach (var value in combination)
            {
                WritePart(value, buffer);
            }

            CheckLength(buffer.WrittenCount);
            keys.Add(buffer.WrittenSpan.ToArray());
        }

        return keys;
    }

    private void WritePart(ReadOnlySpan<byte> value, ArrayBufferWriter<byte> destination)
    {
        if (_parts.Length == 1)
        {
            destination.Write(value);
            return;
        }

        CheckLength(value.Length + 1);
        CompositeKey.WritePart(destination, value);
    }

    private static void CheckLength(int length)
    {
        if (length == 0)
        {
            throw new CqlInvalidException("Key may not be empty");
        }

        if (length > Limits.PartitionKeyBytesMax)
        {
            throw new CqlInvalidException($"Key length of {length} is longer than maximum of {Limits.PartitionKeyBytesMax}");
        }
    }
}
