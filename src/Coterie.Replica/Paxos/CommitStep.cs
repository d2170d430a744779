using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>The Paxos commit: applies the proposal like any mutation, and records the commit in the same batch.</summary>
/// <param name="given">The proposal, used only if this replica has not accepted it. Null if all replicas have accepted it.</param>
internal sealed class CommitStep(PaxosHandler owner, byte[] key, Guid id, Proposal? given, ReplyTo reply) : PaxosStep(owner, key, reply)
{
    private bool _isRemembered = true;

    public override int Bytes => (given?.Mutation.Length ?? 0) + Partition.Key.Length;

    /// <summary>Writes the rows although the Paxos state could not be recovered. The commit is not recorded; a later Paxos round will rediscover it.</summary>
    public override void NotRecalled()
    {
        _isRemembered = false;
        Enqueue();
    }

    protected override (PartitionOrders State, bool IsGranted) Transition(PartitionOrders state, StorageBatch batch)
    {
        var own = state.FindPending(id);
        if ((own ?? given) is not { } proposal)
        {
            return (state, state.HasCommitted(id));
        }

        IsTooOld = !Owner.AddRows(batch, proposal, wasAccepted: own is not null);
        return (_isRemembered ? state.Commit(proposal, isAcceptedByAll: given is null) : state, true);
    }

    protected override byte[]? Answer() => IsGranted ? [] : null;
}
