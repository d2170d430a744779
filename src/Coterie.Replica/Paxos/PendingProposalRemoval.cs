using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>Discards the pending proposals of dropped tables and moved ranges.</summary>
/// <remarks>The write is not awaited, since the next startup finds any proposals that remain.</remarks>
internal sealed class PendingProposalRemoval(PartitionStates states, List<Partition> partitions) : IPendingWrite
{
    public int Bytes => 0;

    public void AppendTo(StorageBatch batch) => partitions.ForEach(states.Drop);

    public void Completed(WriteResult result) => partitions.ForEach(states.Return);
}
