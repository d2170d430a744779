using Coterie.Storage.Writer;

namespace Coterie.Storage.Merkle;

/// <summary>The read set of an optimistic write: leaves, as they were before the read.</summary>
public readonly record struct LeafBasis(IReadOnlyList<LeafView> Leaves);

/// <summary>A write, such as a sweep, that was computed from the contents of some leaves. It applies only if none of those leaves has been written
/// since. The writer loop checks that after adding all other writes of the same batch.</summary>
public abstract class OptimisticWrite(MerkleLeaves leaves, LeafBasis basis) : AwaitedWrite
{
    /// <summary>Whether the leaves were unchanged. Valid after completion; the write's result says whether it is durable.</summary>
    public bool WasUnchanged { get; private set; }

    protected internal LeafBasis Basis => basis;

    /// <summary>
    /// The sum of the entries that the write leaves in the one leaf that it was computed from, which is then clean.
    /// <see cref="AppendUnchanged"/> may set it if that leaf covers all the written keys. If it is null, the leaf must be read again.
    /// </summary>
    protected internal LeafSum? SumAfter { get; protected set; }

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
