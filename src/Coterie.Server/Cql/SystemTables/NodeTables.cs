namespace Coterie.Server.Cql.SystemTables;

/// <summary>Access to the sizes and build state of this node's tables and indexes.</summary>
/// <param name="EntriesOf">Estimates the number of a table's entries.</param>
/// <param name="Bytes">Returns the approximate total size of all tables.</param>
/// <param name="IsBuilding">Returns whether an index is still being built on this node.</param>
internal sealed record NodeTables(Func<StorageId, long> EntriesOf, Func<long> Bytes, Func<StorageId, bool> IsBuilding);
