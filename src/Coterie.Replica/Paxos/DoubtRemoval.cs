using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>Forgets what was in doubt in tables that were dropped. Nobody waits for it: what is left is found again after a start.</summary>
internal sealed class DoubtRemoval(PartitionStates states, List<Partition> partitions) : IPendingWrite
{
    public int Bytes => 0;

    public void AppendTo(StorageBatch batch) => partitions.ForEach(states.Drop);

    public void Completed(WriteResult result) => partitions.ForEach(states.Return);
}
