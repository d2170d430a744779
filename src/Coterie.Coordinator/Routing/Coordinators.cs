using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;

namespace Coterie.Coordinator.Routing;

/// <summary>The coordinators for the three kinds of request that both CQL and DynamoDB's API are built from.</summary>
public sealed record Coordinators(IReadCoordinator Reads, IWriteCoordinator Writes, IConditionalWriteCoordinator ConditionalWrites);
