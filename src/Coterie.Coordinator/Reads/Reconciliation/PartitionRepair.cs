using Coterie.Model.Reads;

namespace Coterie.Coordinator.Reads.Reconciliation;

/// <summary>The entries of one partition that a replica is missing, in mutation format, with their merged rows.</summary>
internal sealed record PartitionRepair(Token Token, ReadOnlyMemory<byte> PartitionKey, List<RowEntry> Entries);
