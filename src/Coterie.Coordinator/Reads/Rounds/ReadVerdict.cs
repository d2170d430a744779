namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>The state of a read round after a reply.</summary>
internal enum ReadVerdict : byte
{
    Pending = 0,

    /// <summary>Enough replies match, so the data is the result. In a round that requests full rows, enough have arrived.</summary>
    Complete,

    /// <summary>Enough replicas replied but their digests differ, so full rows must be compared.</summary>
    DigestMismatch,

    /// <summary>Too few replicas can reply; the outcome says why.</summary>
    Failed,
}

/// <summary>Which replicas a read round queries at first, and for what.</summary>
internal enum ReadMode : byte
{
    /// <summary>Data from the best replica, and digests from as many more as the consistency level needs.</summary>
    Digests = 0,

    /// <summary>Data from the best replica, and digests from all other live ones (read_repair = ASYNC).</summary>
    DigestsOfAll,

    /// <summary>Full rows from as many replicas as the consistency level needs, for comparison.</summary>
    Rows,

    /// <summary>Full rows from all live replicas.</summary>
    RowsOfAll,
}

/// <summary>A data or digest request to send to a replica.</summary>
internal readonly record struct ReplicaQuery(int Slot, bool ForData);
