using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>Reports which tables have had no writes, so that replicas can skip comparing them again. Does not read the disk.</summary>
public sealed class TableMarksHandler(MerkleLeaves leaves) : IRequestHandler
{
    public void Handle(in Request request) => request.Reply.Send(ReplyStatus.Ok, leaves.Marks().ToBytes());
}
