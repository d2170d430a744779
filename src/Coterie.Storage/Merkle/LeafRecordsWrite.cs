using Coterie.Storage.Writer;

namespace Coterie.Storage.Merkle;

/// <summary>A write of leaf records only. It is decided last in its batch, when no other write can change the leaves any more.</summary>
public abstract class LeafRecordsWrite(MerkleLeaves leaves, int records) : AwaitedWrite
{
    private const int RecordBytes = 128;

    public sealed override int Bytes => RecordBytes * records;

    private protected MerkleLeaves Leaves => leaves;

    public sealed override void AppendTo(StorageBatch batch) => leaves.Defer(this);

    /// <summary>Adds the records. Runs on the writer loop, under the leaves' lock.</summary>
    internal abstract void Decide(StorageBatch batch);

    /// <summary>Runs like <see cref="Decide"/>, once the batch is durable.</summary>
    internal virtual void OnDurable()
    {
    }
}
