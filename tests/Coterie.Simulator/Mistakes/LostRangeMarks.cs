using Coterie.Model.Rows;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>
/// Planted mistake: stores a range tombstone from anti-entropy without flagging it in the partition header. Reads then do not look for it,
/// and the deleted rows reappear.
/// </summary>
public sealed class LostRangeMarks(IStorageEngine inner) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(
            batch, static item => item.Operation != BatchOperation.MergeSettled || !item.Value.SequenceEqual(RowWriter.HeaderWithRanges));
}
