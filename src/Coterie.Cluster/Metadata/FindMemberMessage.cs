using System.Buffers;
using System.Net;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Asks whether a member is running at an address other than the given one. The reply is a list of zero or one addresses. Format:
/// <c>docs/formats.md</c>.
/// </summary>
/// <param name="Here">The address of the node on whose behalf the request is made.</param>
/// <param name="AsksOthers">If true, the receiver also probes the member's known address; otherwise it replies only for itself.</param>
internal sealed record FindMemberMessage(NodeId Member, IPEndPoint Here, bool AsksOthers) : IWritable
{
    private const int LeastAddressBytes = 7;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteGuid(Member.Value);
        destination.WriteEndPoint(Here);
        destination.WriteBoolean(AsksOthers);
    }

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Write"/>.</exception>
    public static FindMemberMessage Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var message = new FindMemberMessage(new NodeId(reader.ReadGuid()), reader.ReadEndPoint("the asker's address"), reader.ReadBoolean("asks others"));
        reader.ExpectEnd("find member");
        return message;
    }

    public static byte[] Answer(IPEndPoint? there)
    {
        var writer = new ArrayBufferWriter<byte>();
        writer.WriteInt32(there is null ? 0 : 1);
        if (there is not null)
        {
            writer.WriteEndPoint(there);
        }

        return writer.WrittenSpan.ToArray();
    }

    /// <exception cref="MalformedDataException">The reply is malformed.</exception>
    public static IPEndPoint? ReadAnswer(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var there = reader.ReadCount(1, LeastAddressBytes, "addresses") == 0 ? null : reader.ReadEndPoint("a member's address");
        reader.ExpectEnd("answer to find member");
        return there;
    }
}
