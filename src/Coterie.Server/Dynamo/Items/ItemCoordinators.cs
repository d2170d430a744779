using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;

namespace Coterie.Server.Dynamo.Items;

/// <summary>The three things that items, indexes and transactions are built from.</summary>
public sealed record ItemCoordinators(IReadCoordinator Reads, IWriteCoordinator Writes, IConditionalWriteCoordinator ConditionalWrites);
