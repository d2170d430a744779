namespace Coterie.Storage.Writer;

/// <summary>The node's only write path: data, Paxos promises and identity share one batch, log append and fsync.</summary>
public interface IStorageWriter
{
    /// <summary>
    /// Queues a write. Returns false if the queue has no room for it or the writer has stopped; <see cref="IPendingWrite.Completed"/> is
    /// then not called.
    /// </summary>
    bool TryEnqueue(IPendingWrite write);
}
