using Coterie.Coordinator.Batches;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Cql.Execution;

/// <summary>Extends the execution services with those that only CQL needs.</summary>
internal sealed record CqlServices(
    StatementCompiler Compiler, PreparedStatements Prepared, SystemTableReader SystemTables, TraceReader Traces, IBatchCoordinator Batches)
    : ExecutionServices
{
    public LargeRequests Large { get; } = new();

    /// <summary>The time, in seconds, against which this request evaluates TTLs. Null to use the node's clock.</summary>
    public int? NowSecondsOf(QueryParameters parameters) => parameters.NowInSeconds ?? (int?)ExpiryTime?.GetUtcNow().ToUnixTimeSeconds();
}
