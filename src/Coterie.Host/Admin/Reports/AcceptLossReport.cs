namespace Coterie.Host.Admin;

/// <summary>The body of a POST to <c>/accept-loss</c>: a node is permanently gone, and data that only it had is given up.</summary>
/// <param name="Node">The id of the lost node.</param>
public sealed record AcceptLossRequest(string? Node = null);

/// <summary>The response to <c>/accept-loss</c>, sent once the decision is durable on the responding node.</summary>
/// <param name="Tables">The tables for which the responding node was waiting for the lost node. Empty if no data was missing.</param>
public sealed record AcceptLossAnswer(IReadOnlyList<AcceptedLoss> Tables);

/// <param name="Groups">The number of the table's replica groups that were waiting for the lost node.</param>
public sealed record AcceptedLoss(string Keyspace, string Table, int Groups);
