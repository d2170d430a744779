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

    /// <summary>Adds the write's operations to the batch. Called once, on the writer loop.</summary>
    void AppendTo(StorageBatch batch);

    /// <summary>Called once, on the writer loop, after the batch is durable or has failed. Must not throw and must not block.</summary>
    void Completed(WriteResult result);
}
