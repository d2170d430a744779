using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Replica.Mutations;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>The Paxos commit: applies the proposal like any mutation, and records the commit in the same batch.</summary>
/// <param name="given">The proposal, used only if this replica has not accepted it. Null if all replicas have accepted it.</param>
internal sealed class CommitStep(PaxosHandler owner, byte[] key, Guid id, Proposal? given, ReplyTo reply) : PaxosStep(owner, key, reply)
{
    private bool _isRemembered = true;
    private int? _bytes;

    /// <summary>The rows may be those of the accepted proposal. Its size is read once, since it can change in the queue.</summary>
    public override int Bytes => _bytes ??= (given?.Mutation.Length ?? PendingBytes) + Partition.Key.Length;

    private int PendingBytes => (Partition.State.PendingOf(isLocal: false) ?? Partition.State.PendingOf(isLocal: true))?.Value.Length ?? 0;

    protected override bool IsOfOneLevel => given is { IsShared: false };

    /// <summary>
    /// Writes the rows although the Paxos state could not be recovered. The commit is recorded only in a state that is stored already,
    /// whose pending proposal it may end. Otherwise a later Paxos round will rediscover it.
    /// </summary>
    public override void NotRecalled()
    {
        _isRemembered = !Partition.IsUnknown;
        Enqueue();
    }

    protected override (PartitionOrders State, bool IsGranted) Transition(PartitionOrders state, StorageBatch batch)
    {
        var own = PendingAt(isLocal: false) ?? PendingAt(isLocal: true);
        if ((own ?? given) is not { } proposal)
        {
            return (state, state.HasCommitted(id));
        }

        var verdict = Owner.AddRows(batch, proposal, wasAccepted: own is not null);
        if (verdict is WriteVerdict.NoTable or WriteVerdict.Moved)
        {
            Verdict = verdict;
            return (state, false);
        }

        // A commit whose rows are too old is recorded, but not acknowledged.
        Verdict = verdict == WriteVerdict.Allowed || IsEmpty(proposal) ? WriteVerdict.Allowed : verdict;
        var committed = given is { IsShared: true } ? proposal with { IsShared = true } : proposal;
        return (_isRemembered ? state.Commit(committed, isAcceptedByAll: given is null) : state, true);

        Proposal? PendingAt(bool isLocal) =>
            (!state.AreSeparate || given is not { IsShared: false } || given.IsLocal == isLocal)
            && state.PendingOf(isLocal) is { } accepted && Proposal.Read(accepted.Value) is var pending && pending.Id == id
                ? pending
                : null;
    }

    protected override byte[]? Answer() => IsGranted ? [] : null;
}
