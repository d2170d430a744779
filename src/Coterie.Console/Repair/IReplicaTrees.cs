using Coterie.Host.Admin.Trees;

namespace Coterie.WebConsole.Repair;

/// <summary>Compares and repairs replicas for the page and the API. Nodes are identified by their ids.</summary>
internal interface IReplicaTrees
{
    Task<RepairOverview> OverviewAsync();

    Task<RepairReply<TreesReport>> PairsAsync(TableName table, CancellationToken cancellationToken);

    /// <param name="lower">The start of the key range. If it and the upper bound are null, the whole table is compared.</param>
    Task<RepairReply<TreeReport>> CompareAsync(TableName table, string left, string right, string? lower, string? upper, CancellationToken cancellationToken);

    /// <param name="which">"key" for a row key from a Merkle tree report, or "partition" for a partition key.</param>
    Task<RepairReply<RowReport>> RowAsync(TableName table, string left, string right, string which, string hex, CancellationToken cancellationToken);

    /// <summary>Compares all of the table's replicas immediately, and sends each the rows that it is missing.</summary>
    /// <returns>An outcome only if every node took part and every pair of replicas was compared.</returns>
    Task<RepairReply<RepairOutcome>> RepairAsync(TableName table, CancellationToken cancellationToken);
}
