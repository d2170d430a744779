using Coterie.Storage.Writer;

namespace Coterie.Storage.Merkle;

/// <summary>The read set of an optimistic write: leaves, each with the number of the last batch that had written to it.</summary>
public readonly record struct LeafBasis(IReadOnlyList<(Leaf Leaf, long LastBatch)> Leaves);

/// <summary>A write, such as a hash or a sweep, that was computed from the contents of some leaves. It applies only if none of those leaves has been written
/// since. The writer loop checks that after adding all other writes of the same batch.</summary>
public abstract class OptimisticWrite(MerkleLeaves leaves, LeafBasis basis) : AwaitedWrite
{
    /// <summary>Whether the leaves were unchanged. Valid after completion; the write's result says whether it is durable.</summary>
    public bool WasUnchanged { get; private set; }

    internal LeafBasis Basis => basis;

    /// <summary>The new state of the one leaf that this write was computed from, so that the leaf can stay clean. <see cref="AppendUnchanged"/> sets it if the
    /// leaf is clean, covers all the written keys, and has a known new hash. Null if the leaf must be hashed again.</summary>
    protected internal Leaf? LeafAfter { get; protected set; }

    public sealed override void AppendTo(StorageBatch batch) => leaves.Defer(this);

    /// <summary>Adds the write's operations. Called once, on the writer loop, if the leaves are unchanged.</summary>
    protected abstract void AppendUnchanged(StorageBatch batch);

    /// <summary>Called instead of AppendUnchanged if a leaf has changed.</summary>
    protected virtual void AppendChanged(StorageBatch batch)
    {
    }

    internal void Decide(StorageBatch batch, bool unchanged)
    {
        WasUnchanged = unchanged;
        if (unchanged)
        {
            AppendUnchanged(batch);
        }
        else
        {
            AppendChanged(batch);
        }
    }
}
