using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;

namespace Coterie.Coordinator;

/// <summary>The three kinds of request that both APIs are built from, for every kind of keyspace.</summary>
public sealed record Coordinators(IReadCoordinator Reads, IWriteCoordinator Writes, IConditionalWriteCoordinator ConditionalWrites);
