using Coterie.Model.Formats;

namespace Coterie.Storage;

/// <summary>The engine's separate key spaces (column families in RocksDB).</summary>
public enum StorageArea : byte
{
    /// <summary>Rows. Merged with <c>Coterie.Model.Rows.RowMerge</c>.</summary>
    Data = 0,

    /// <summary>Node-local state: identity, clock ceiling, Paxos promises and accepts, metadata log. Put and delete only.</summary>
    Local = 1,

    /// <summary>Hints for unavailable replicas, and logged batches in progress, until they are replayed. Put and delete only.</summary>
    Hints = 2,

    /// <summary>The leaves of the Merkle trees over <see cref="Data"/>, and which of them are dirty. Put and delete only.</summary>
    Trees = 3,

    /// <summary>The logs, terms and votes of Raft groups. Put and delete only.</summary>
    Raft = 4,

    /// <summary>Secondary index entries for the rows of <see cref="Data"/>. Since format level 4. Put and delete only.</summary>
    Indexes = 5,

    /// <summary>The Paxos state of leaderless conditional writes. Since format level 5. Put and delete only.</summary>
    Agreements = 6,
}

public static class StorageAreas
{
    /// <summary>The number of storage areas. They are numbered from 0, without gaps.</summary>
    public const int Count = 7;

    /// <summary>The first format level at which <see cref="StorageArea.Indexes"/> is read or written.</summary>
    public static FormatLevel IndexesSince { get; } = new(4);

    /// <summary>The first format level at which <see cref="StorageArea.Agreements"/> is read or written.</summary>
    public static FormatLevel PaxosSince { get; } = new(5);
}
