using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Replica.Stores;

/// <summary>Asks a member what it remembers of the sender's store, and optionally to remember a new position.</summary>
/// <param name="Position">The position to record; none to only ask.</param>
/// <param name="CheckedStart">
/// The id of the start that the witness remembers, which the sender has checked against its own history. The witness records the new
/// position only if it remembers this start or none.
/// </param>
/// <param name="FoundOldBy">The witness that showed the sender's store to be old; the default id if there is none.</param>
internal readonly record struct PositionRequest(StorePosition Position, long CheckedStart, NodeId FoundOldBy) : IWritable
{
    /// <summary>Whether the sender's store is a <see cref="StandIn"/>. Only from format level 13.</summary>
    public bool IsStandIn { get; init; }

    public void Write(IBufferWriter<byte> destination)
    {
        Position.Write(destination);
        destination.WriteInt64(CheckedStart);
        destination.WriteNode(FoundOldBy);
        if (IsStandIn)
        {
            destination.WriteBoolean(true);
        }
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static PositionRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var request = new PositionRequest(StorePosition.Read(ref reader), reader.ReadInt64(), reader.ReadNode())
        {
            IsStandIn = reader.Remaining > 0 && reader.ReadBoolean("is a stand-in"),
        };
        reader.ExpectEnd("the request for a store's position");
        return request;
    }

    /// <summary>Sends this request to the nodes, and returns the answers that arrive.</summary>
    public async Task<Dictionary<NodeId, PositionAnswer>> AskAsync(
        StoreWatchParts parts, List<NodeId> nodes, CancellationToken cancellationToken)
    {
        var (body, replies) = (this.ToBytes(), new ReplyQueue(Math.Max(1, nodes.Count)));
        foreach (var (slot, node) in nodes.Index())
        {
            parts.Cluster.Messenger.Send(node, Verb.StorePosition, body, parts.Timeout, replies, slot);
        }

        var answers = new Dictionary<NodeId, PositionAnswer>();
        for (var awaited = nodes.Count; awaited > 0; awaited--)
        {
            var reply = await replies.NextAsync(cancellationToken);
            if (PositionAnswer.In(reply.Status, reply.Body) is { } answer)
            {
                answers.Add(nodes[reply.Slot], answer);
            }
        }

        return answers;
    }
}
