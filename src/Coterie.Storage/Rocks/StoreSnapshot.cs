namespace Coterie.Storage.Rocks;

/// <summary>A snapshot of the store, made with hard links.</summary>
/// <param name="Name">The name of its directory, beside the store.</param>
/// <param name="Made">The creation time.</param>
/// <param name="Bytes">The total size of its files.</param>
/// <param name="HeldBytes">The size of files not shared with the store, which deleting all snapshots would free.</param>
public sealed record StoreSnapshot(string Name, DateTimeOffset Made, long Bytes, long HeldBytes);

/// <summary>The outcome of a snapshot request.</summary>
public enum SnapshotResult : byte
{
    /// <summary>The snapshot was created, and is durable.</summary>
    Made = 0,

    /// <summary>The name is invalid: see <see cref="SnapshotName.Rule"/>.</summary>
    BadName = 1,

    /// <summary>A snapshot of that name already exists.</summary>
    Exists = 2,

    /// <summary>The maximum number of snapshots has been reached (<see cref="Model.Limits.SnapshotsMax"/>).</summary>
    TooMany = 3,
}
