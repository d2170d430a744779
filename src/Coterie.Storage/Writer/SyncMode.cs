namespace Coterie.Storage.Writer;

/// <summary>
/// When a write counts as durable. In every mode, node-local state (<see cref="StorageArea.Local"/>) and writes that call
/// <see cref="StorageBatch.RequireSync"/> are synced before they are acknowledged.
/// </summary>
public enum SyncMode : byte
{
    /// <summary>Durable after an fsync, which all waiting writes share.</summary>
    Group = 0,

    /// <summary>Durable once the OS has the write. An fsync follows every <see cref="StorageWriterOptions.SyncInterval"/>.</summary>
    Periodic = 1,

    /// <summary>Durable once the OS has the write. It is synced only along with later writes that require a sync.</summary>
    None = 2,
}
