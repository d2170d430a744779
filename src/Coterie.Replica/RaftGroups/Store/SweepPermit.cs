namespace Coterie.Replica.RaftGroups.Store;

/// <summary>A snapshot of how far tombstones may be swept from a Raft group's rows on this node.</summary>
/// <param name="Index">All entries up to this index are applied to the tables.</param>
/// <param name="Stamp">
/// Those entries' highest timestamp. Once the index is stored, so that a restart cannot replay them, every future write is newer.
/// </param>
/// <param name="Removals">How often all of the group's rows had been removed for a fetch. Another removal invalidates the permit.</param>
internal readonly record struct SweepPermit(long Index, long Stamp, int Removals);
