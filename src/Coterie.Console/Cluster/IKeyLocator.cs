using Coterie.WebConsole.Repair;
using Coterie.WebConsole.Schema;

namespace Coterie.WebConsole.Cluster;

/// <summary>Finds where a partition key lives, for the page and the API. The key need not have any rows.</summary>
internal interface IKeyLocator
{
    /// <summary>Returns the columns of a table's partition key, in key order.</summary>
    Task<RepairReply<IReadOnlyList<SchemaColumn>>> ColumnsAsync(TableName table, CancellationToken cancellationToken);

    /// <param name="key">A value for each column of the partition key, written as in a CSV cell.</param>
    Task<RepairReply<KeyPlace>> LocateAsync(TableName table, IReadOnlyList<string> key, CancellationToken cancellationToken);
}

/// <summary>Where a partition key lives: the response of <c>/api/cluster/key</c>.</summary>
/// <param name="Table">keyspace.table.</param>
/// <param name="Token">The key's token, as a string: many JSON parsers lose the last digits of 64-bit integers.</param>
/// <param name="Replicas">The nodes that keep the key, in placement order.</param>
public sealed record KeyPlace(string Table, IReadOnlyList<string> Key, string Token, IReadOnlyList<KeyReplica> Replicas);

/// <param name="Up">Whether the node that was asked sees this replica as up.</param>
public sealed record KeyReplica(string Id, string Name, string Datacenter, string Rack, bool Up);
