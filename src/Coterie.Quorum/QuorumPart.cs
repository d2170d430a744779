namespace Coterie.Quorum;

/// <summary>A requirement for a number of replicas out of a group.</summary>
/// <param name="Datacenter">The index of the group's data centre; null if the group is all replicas.</param>
public readonly record struct QuorumPart(NodeSet Group, int Count, int? Datacenter);
