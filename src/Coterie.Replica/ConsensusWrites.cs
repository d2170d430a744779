using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica;

/// <summary>Counts <see cref="ReplicaCounters.ConsensusBatches"/>, on leaders and followers alike.</summary>
public sealed class ConsensusWrites(ReplicaCounters counters) : IWriteListener
{
    public void BeginWrite(StorageBatch batch)
    {
        foreach (var item in batch)
        {
            if (item.Area is StorageArea.Raft or StorageArea.Agreements)
            {
                counters.ConsensusBatches.Increment();
                return;
            }
        }
    }

    public void EndWrite(StorageBatch batch, bool isApplied)
    {
    }
}
