namespace Coterie.Storage.Writer;

/// <summary>Adds derived operations to a filled batch, so that they commit atomically with its writes. Called by the writer loop.</summary>
public interface IBatchFollower
{
    void Follow(StorageBatch batch);

    /// <summary>The bytes that this follower already expects to add to the current batch. They count towards the batch's size limit.</summary>
    int Bytes => 0;
}
