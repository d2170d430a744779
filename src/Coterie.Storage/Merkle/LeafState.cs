namespace Coterie.Storage.Merkle;

/// <summary>How much is known about a Merkle leaf's hash. Only a clean leaf has its hash on disk; all others count as dirty.</summary>
public enum LeafState : byte
{
    /// <summary>The hash can only be found by reading the whole leaf.</summary>
    Unknown = 0,

    /// <summary>The whole leaf is being read from a snapshot, and the keys written since are logged.</summary>
    Rehashing,

    /// <summary>The hash is right except for the logged keys: see <see cref="LeafTracker"/>.</summary>
    Tracked,

    /// <summary>The hash matches the leaf's entries, in memory and on disk.</summary>
    Clean,
}
