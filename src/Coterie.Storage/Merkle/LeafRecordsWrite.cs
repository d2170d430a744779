using Coterie.Storage.Writer;

namespace Coterie.Storage.Merkle;

/// <summary>
/// A write that changes only the stored records of Merkle leaves. Its contents are decided last in its batch, when no other write
/// can change the leaves any more.
/// </summary>
public abstract class LeafRecordsWrite(MerkleLeaves leaves, int records) : AwaitedWrite
{
    private const int RecordBytes = 128;

    public sealed override int Bytes => RecordBytes * records;

    private protected MerkleLeaves Leaves => leaves;

    public sealed override void AppendTo(StorageBatch batch) => leaves.Defer(this);

    /// <summary>Adds the records. Runs on the writer loop, under the leaves' lock.</summary>
    internal virtual void Decide(StorageBatch batch)
    {
    }

    /// <summary>Called once the batch is durable. Like <see cref="Decide"/>, it runs on the writer loop, under the leaves' lock.</summary>
    internal virtual void OnDurable()
    {
    }
}
