using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>Writes what is decided into its table, as any other mutation, and remembers in the same batch that it is decided.</summary>
/// <param name="id">Of the decree.</param>
/// <param name="given">What it writes counts only where the replica has not accepted it. Null: all replicas have.</param>
internal sealed class SettleStep(AgreementHandler owner, byte[] key, Guid id, Decree? given, ReplyTo reply) : AgreementStep(owner, key, reply)
{
    private bool _isRemembered = true;

    public override int Bytes => (given?.Mutation.Length ?? 0) + Partition.Key.Length;

    /// <summary>Then the rows are written all the same; that it is decided is found out again.</summary>
    public override void NotRecalled()
    {
        _isRemembered = false;
        Enqueue();
    }

    protected override (PartitionState State, bool IsGranted) Take(PartitionState state, StorageBatch batch)
    {
        var own = state.InDoubt is { } accepted && accepted.Id == id ? accepted : null;
        if ((own ?? given) is not { } decree)
        {
            return (state, state.HasSettled(id));
        }

        Owner.AddRows(batch, decree, wasAccepted: own is not null);
        return (_isRemembered ? state.Settle(decree, isAcceptedByAll: given is null) : state, true);
    }

    protected override byte[]? Answer() => IsGranted ? [] : null;
}
