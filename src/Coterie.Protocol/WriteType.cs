namespace Coterie.Protocol;

/// <summary>The kind of write that failed or timed out, for drivers' retry policies (native protocol v4 §9, 0x1100).</summary>
public enum WriteType : byte
{
    /// <summary>A single mutation, even if sent as a batch. Each replica applies it atomically.</summary>
    Simple = 0,

    /// <summary>A logged batch.</summary>
    Batch = 1,

    /// <summary>Several mutations without a batch log.</summary>
    UnloggedBatch = 2,

    /// <summary>Writing a logged batch to the batch log, before any of its mutations was sent.</summary>
    BatchLog = 3,

    /// <summary>A conditional write.</summary>
    CompareAndSet = 4,

    /// <summary>A counter write.</summary>
    Counter = 5,
}
