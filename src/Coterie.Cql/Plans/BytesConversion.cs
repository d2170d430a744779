using System.Numerics;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>Reinterprets a value's bytes as another type: <c>intAsBlob</c>, <c>blobAsInt</c>.</summary>
internal sealed class BytesConversion(BoundTerm source, CqlType type) : BoundTerm(type)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var state = source.Evaluate(context, out bytes);
        if (state == ValueState.Set)
        {
            // Normalizes a varint: its bytes may become a key, so each number must have one encoding.
            bytes = Type.Equals(NativeType.Varint) && !source.Type.Equals(NativeType.Blob) && !bytes.IsEmpty ? new BigInteger(bytes, isBigEndian: true).ToByteArray(isBigEndian: true) : bytes;
            try
            {
                Type.Validate(bytes);
                bytes = Type.HasNormalForm ? Type.Normalize(bytes) : bytes;
            }
            catch (MalformedDataException malformed)
            {
                throw new CqlInvalidException($"Invalid bytes for a conversion to {Type.CqlName}: {malformed.Message}");
            }
        }

        return state;
    }
}

/// <summary><c>token(...)</c> of values: computes the token of the partition key that they form.</summary>
internal sealed class TokenFunction(PartitionKeys key) : BoundTerm(NativeType.BigInt)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var written = new byte[sizeof(long)];
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(written, key.Token(context).Value);
        bytes = written;
        return ValueState.Set;
    }
}
