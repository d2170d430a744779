namespace Coterie.Storage.Writer;

/// <summary>The outcome of a write submitted to the writer loop.</summary>
public enum WriteResult : byte
{
    /// <summary>Durable as the sync mode defines it: with <see cref="SyncMode.Group"/>, the fsync has returned.</summary>
    Durable = 0,

    /// <summary>The disk is full; the write was not applied.</summary>
    Full = 1,

    /// <summary>The store has failed or stopped. The write may or may not have been applied, and must not be acknowledged.</summary>
    Failed = 2,
}

/// <summary>A write queued for the writer loop. Implementations are pooled, so that a write allocates no task or closure.</summary>
public interface IPendingWrite
{
    /// <summary>The number of bytes that the write adds, which the writer uses to limit its batches.</summary>
    int Bytes { get; }

    /// <summary>True for a small write that frees space or stores node-local state. It may use the reserves of disk and queue.</summary>
    bool MayUseReserve => false;

    /// <summary>
    /// True for a write that goes before all queued writes that are not urgent. It must not depend on them, and its completion says nothing
    /// about them. Urgent writes keep their order among themselves.
    /// </summary>
    bool IsUrgent => false;

    /// <summary>
    /// True if the write only merges rows, so that it has the same effect in any order. A small one then goes before queued large writes,
    /// but never before a write that <see cref="MayUseReserve"/>: that may remove its range, or store a state on which it depends.
    /// </summary>
    bool OnlyMerges => false;

    /// <summary>
    /// True if the write brings new data from a client, so that rejecting it wastes no earlier work. If it is large, it is rejected while
    /// the writer lags.
    /// </summary>
    bool IsNewLoad => false;

    /// <summary>Adds the write's operations to the batch. Called once, on the writer loop.</summary>
    void AppendTo(StorageBatch batch);

    /// <summary>Called once, on the writer loop, after the batch is durable or has failed. Must not throw and must not block.</summary>
    void Completed(WriteResult result);
}
