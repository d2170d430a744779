using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Wire;
using Coterie.Replica.Paxos.State;

namespace Coterie.Replica.Paxos;

/// <summary>Reports to this node's coordinator which partitions have Paxos proposals that were left pending.</summary>
public sealed class PendingProposalsHandler(PaxosHandler handler, PaxosParts parts) : IRequestHandler
{
    private static readonly TimeSpan PendingAge = TimeSpan.FromSeconds(2);

    private readonly PartitionStates _states = handler.States;

    public void Handle(in Request request)
    {
        if (request.From != parts.Self)
        {
            throw new MalformedDataException("only this node may ask for its pending proposals");
        }

        if (parts.PendingProposals.Forget((table, token) => parts.Tables.Keeps(table) && parts.Horizons.Keeps(table, token)) is { Count: > 0 } forgotten)
        {
            parts.Writer.TryEnqueue(new PendingProposalRemoval(_states, forgotten.ConvertAll(partition => _states.Rent(PartitionStates.KeyOf(partition.Span)))));
        }

        var overdue = parts.PendingProposals.Overdue(PendingAge, PartitionReview.PartitionsMax)
            .FindAll(pending => parts.MaintainsStateOf(DataKey.TableOf(pending.Key.Span)));
        request.Reply.Send(ReplyStatus.Ok, new PartitionReview(overdue).ToBytes());
    }
}
