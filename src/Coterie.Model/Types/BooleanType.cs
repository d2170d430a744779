using System.Buffers;

namespace Coterie.Model.Types;

/// <summary>CQL <c>boolean</c>; false sorts first. As in Cassandra, any non-zero byte is true. True is stored as 1, so that it has one form.</summary>
internal sealed class BooleanType() : NativeType("boolean", 0x0004, allowsEmpty: true)
{
    private static ReadOnlySpan<byte> True => [1];

    public override bool HasNormalForm => true;

    public override void WriteNormal(ReadOnlySpan<byte> value, IBufferWriter<byte> destination) => destination.Write(Normalize(value));

    public override ReadOnlySpan<byte> Normalize(ReadOnlySpan<byte> value) => value is [> 1] ? True : value;

    public override void EncodeOrdered(ReadOnlySpan<byte> value, IBufferWriter<byte> destination) => CopyFixed(value, 1, flip: false, destination);

    public override int DecodeOrdered(ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        if (!source.IsEmpty && source[0] > 1)
        {
            throw Malformed("is neither 0 nor 1");
        }

        return CopyFixed(source, 1, flip: false, destination);
    }

    private protected override void ValidatePresent(ReadOnlySpan<byte> value) => RequireLength(value, 1);

    private protected override int ComparePresent(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => (left[0] != 0).CompareTo(right[0] != 0);
}
