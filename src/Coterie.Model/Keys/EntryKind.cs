namespace Coterie.Model.Keys;

/// <summary>
/// The kind of an entry in a partition. It is the first byte of the entry key, so entries are read in this order. Part of the disk and wire
/// format.
/// </summary>
public enum EntryKind : byte
{
    /// <summary>The partition deletion, and a flag for range tombstones. At most one per partition, and rarely present.</summary>
    Header = 0x10,

    /// <summary>The static row. At most one.</summary>
    Static = 0x20,

    /// <summary>One range tombstone; its bounds are its key.</summary>
    RangeTombstone = 0x30,

    /// <summary>One row; its clustering columns are its key.</summary>
    Row = 0x40,
}
