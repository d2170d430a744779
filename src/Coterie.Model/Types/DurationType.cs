using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Coterie.Model.Types;

/// <summary>
/// CQL <c>duration</c>: months, days and nanoseconds as signed vints, all with the same sign (native protocol v5 §5.10). A month has no
/// fixed length, so durations have no order and cannot be in keys or ORDER BY; <see cref="CqlType.Compare"/> compares bytes.
/// </summary>
internal sealed class DurationType() : NativeType("duration", 0x0015, allowsEmpty: false)
{
    private const ushort CustomOptionId = 0;

    public override bool AllowedInKey => false;

    /// <summary>Protocol v4 has no id for duration, so this writes a custom type with the Cassandra class that drivers know.</summary>
    public override void WriteOption(IBufferWriter<byte> destination)
    {
        var name = Encoding.ASCII.GetBytes(MarshalNames.Of(this));
        var span = destination.GetSpan(2 * sizeof(ushort));
        BinaryPrimitives.WriteUInt16BigEndian(span, CustomOptionId);
        BinaryPrimitives.WriteUInt16BigEndian(span[sizeof(ushort)..], (ushort)name.Length);
        destination.Advance(2 * sizeof(ushort));
        destination.Write(name);
    }

    public override void EncodeOrdered(ReadOnlySpan<byte> value, IBufferWriter<byte> destination) => Check.Request(AllowedInKey);

    public override int DecodeOrdered(ReadOnlySpan<byte> source, IBufferWriter<byte> destination) => throw Malformed("cannot be in a key");

    private protected override void ValidatePresent(ReadOnlySpan<byte> value)
    {
        var (months, days, nanoseconds) = Durations.Read(value);
        if (months != (int)months || days != (int)days)
        {
            throw Malformed("has months or days over 32 bits");
        }

        if ((months > 0 || days > 0 || nanoseconds > 0) && (months < 0 || days < 0 || nanoseconds < 0))
        {
            throw Malformed("mixes positive and negative parts");
        }
    }

    private protected override int ComparePresent(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => left.SequenceCompareTo(right);
}
