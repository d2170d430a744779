using Coterie.Storage.Writer;

namespace Coterie.Storage.Merkle;

/// <summary>
/// Stores the sums of the <see cref="HotLeaves"/>, and lets no further leaf become hot. For a node that stops: without the sums, its next
/// start would make all replicas read those leaves.
/// </summary>
public sealed class HotLeavesEnd(MerkleLeaves leaves) : AwaitedWrite
{
    public override int Bytes => 0;

    public override void AppendTo(StorageBatch batch) => leaves.EndHot();
}
