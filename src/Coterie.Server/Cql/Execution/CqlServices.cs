using Coterie.Coordinator.Batches;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Cql.Execution;

/// <summary>Adds the parts that only CQL needs.</summary>
internal sealed record CqlServices(
    StatementCompiler Compiler, PreparedStatements Prepared, SystemTableReader SystemTables, TraceReader Traces, IBatchCoordinator Batches)
    : ExecutionServices
{
    public LargeRequests Large { get; } = new();

    /// <summary>The time by which values expire for this request. Null if that is the node's own clock.</summary>
    public int? NowSecondsOf(QueryParameters parameters) => parameters.NowInSeconds ?? (int?)ExpiryTime?.GetUtcNow().ToUnixTimeSeconds();
}
