namespace Coterie.Storage.Writer;

/// <summary>Keeps in-memory state consistent with the engine. The writer loop notifies it of every batch, one at a time.</summary>
public interface IWriteListener
{
    /// <summary>Called before a batch is passed to the engine.</summary>
    void BeginWrite(StorageBatch batch);

    /// <summary>Called after the commit, before the batch's writes complete. Not called after an engine failure, whose outcome is unknown.</summary>
    /// <param name="isApplied">False if nothing of the batch was applied.</param>
    void EndWrite(StorageBatch batch, bool isApplied);
}
