using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Replica.RaftGroups.Parts;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups;

/// <summary>Unpacks frames of Raft messages, and passes each message to its group's member.</summary>
public sealed class RaftHandler(GroupMembers members, ReplicaCounters counters, ILogger<RaftHandler> logger) : IRequestHandler
{
    public void Handle(in Request request)
    {
        var reader = new ByteReader(request.Body);
        try
        {
            while (reader.Remaining > 0)
            {
                var group = new GroupId(reader.ReadUInt64());
                var message = reader.ReadBlock(Limits.PeerFrameBytesMax, "a message of Raft");

                // If this node's metadata is behind, it does not know the group yet. The message will be resent.
                members.Find(group)?.Receive(request.From, message);
            }

            request.Reply.Send(ReplyStatus.Ok, []);
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            GroupLog.Malformed(logger, request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }
}
