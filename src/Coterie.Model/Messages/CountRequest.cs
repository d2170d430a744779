using System.Buffers;
using Coterie.Model.Consistency;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// A counter update sent to a replica: how many replicas must store the new sums, followed by the <see cref="Counters.CounterIncrements"/>.
/// Format: docs/formats.md.
/// </summary>
/// <param name="Id">The client's request id, which makes retries idempotent; null if there is none.</param>
public readonly record struct CountRequest(ReplicaRequirement Requirement, Guid? Id)
{
    private const byte Plain = 1;
    private const byte WithId = 2;
    private const int ShareShift = 4;
    private const int ScopeMask = (1 << ShareShift) - 1;

    /// <summary>The length of the header that precedes the increments.</summary>
    public int HeadBytes => 1 + 1 + sizeof(ushort) + (Id is null ? 0 : 16);

    public void Write(ReadOnlySpan<byte> increments, IBufferWriter<byte> destination)
    {
        destination.WriteByte(Id is null ? Plain : WithId);
        destination.WriteByte((byte)((int)Requirement.Scope | ((int)Requirement.Share << ShareShift)));
        destination.WriteUInt16(checked((ushort)Requirement.Count));
        if (Id is { } id)
        {
            destination.Write(id.ToByteArray(bigEndian: true));
        }

        destination.Write(increments);
    }

    /// <returns>The request header; the increments follow it in the body.</returns>
    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static CountRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var format = reader.ReadByte();
        var meant = reader.ReadByte();
        var (scope, share) = ((RequirementScope)(meant & ScopeMask), (ReplicaShare)(meant >> ShareShift));
        var count = reader.ReadUInt16();
        if (format is not (Plain or WithId) || scope > RequirementScope.EachDatacenter || share > ReplicaShare.All || count == 0)
        {
            throw new MalformedDataException($"a request to count of format {format}, for {count} replicas of scope {meant}");
        }

        return new CountRequest(new ReplicaRequirement(scope, count) { Share = share }, format == WithId ? new Guid(reader.ReadBytes(16), bigEndian: true) : null);
    }
}
