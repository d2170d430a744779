using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>Says which tables nobody writes to, so that replicas need not compare them again and again. Reads nothing from the disk.</summary>
public sealed class TableMarksHandler(TreeLeaves leaves) : IRequestHandler
{
    public void Handle(in Request request) => request.Reply.Send(ReplyStatus.Ok, leaves.Marks().ToBytes());
}
