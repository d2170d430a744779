namespace Coterie.Storage.Merkle;

/// <summary>What a Merkle leaf's hash stands for.</summary>
public enum LeafState : byte
{
    /// <summary>The leaf has no hash until it is read whole. It is also called dirty.</summary>
    Unknown = 0,

    /// <summary>
    /// The hash is that of the leaf's entries when it was last read, plus those of all later writes. Equal hashes still mean equal entries,
    /// but equal entries can have different hashes.
    /// </summary>
    Summed,

    /// <summary>The hash is that of the leaf's entries.</summary>
    Clean,
}
