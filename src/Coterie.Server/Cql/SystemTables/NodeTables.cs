using Coterie.Model.Ids;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>What this node has of tables and indexes.</summary>
/// <param name="EntriesOf">Of a table, as last counted.</param>
/// <param name="Bytes">Of all tables, about.</param>
/// <param name="IsBuilding">Whether an index is not whole here yet.</param>
internal sealed record NodeTables(Func<StorageId, long> EntriesOf, Func<long> Bytes, Func<StorageId, bool> IsBuilding);
