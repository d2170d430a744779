using System.Buffers.Binary;
using Coterie.Cluster.Transport;

namespace Coterie.Coordinator.Hints;

/// <summary>Answers <see cref="Verb.Backlog"/> with the creation time of the oldest write that this node may still replay.</summary>
/// <param name="oldestBatch">Returns that time for the logged batches, in Unix milliseconds.</param>
/// <param name="oldestProposal">The same for the pending Paxos proposals.</param>
public sealed class BacklogHandler(Func<long> oldestBatch, Func<long> oldestProposal, HintStore hints) : IRequestHandler
{
    public void Handle(in Request request)
    {
        // Batches are read first, because a replay stores its hints before it deletes the batch.
        var oldest = Math.Min(Math.Min(oldestBatch(), oldestProposal()), hints.OldestCreated());
        var body = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(body, oldest);
        request.Reply.Send(ReplyStatus.Ok, body);
    }
}
