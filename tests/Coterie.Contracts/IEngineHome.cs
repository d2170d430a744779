using Coterie.Model.Formats;
using Coterie.Storage;

namespace Coterie.Contracts;

/// <summary>The persistent storage of an engine. After the engine is disposed, a new one opened here finds the committed data.</summary>
public interface IEngineHome : IAsyncDisposable
{
    /// <param name="merge">The merge function for <see cref="StorageArea.Data"/>.</param>
    /// <param name="newestFormat">The highest format level that the program reads, or null for this version's own.</param>
    IStorageEngine Open(RowMergeFunction merge, FormatLevel? newestFormat = null);

    /// <summary>The test calls this when all commits so far are synced, so that <see cref="AfterPowerLoss"/> preserves them.</summary>
    void NoteSynced();

    /// <summary>
    /// Returns the storage as a new process would find it after a kill. The result may be this same object, which the open engine then no longer writes to.
    /// </summary>
    IEngineHome AfterKill();

    /// <summary>Returns the storage as found after a power loss, in which a random part of the unsynced data is lost.</summary>
    IEngineHome AfterPowerLoss(Random random);
}
