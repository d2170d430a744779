using Coterie.Coordinator.Batches;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Services;

namespace Coterie.Server.Cql.Execution;

/// <summary>Extends the execution services with those that only CQL needs.</summary>
internal sealed record CqlServices(
    StatementCompiler Compiler, PreparedStatements Prepared, SystemTableReader SystemTables, TraceReader Traces, IBatchCoordinator Batches)
    : ExecutionServices
{
    public LargeRequests Large { get; } = new();

    /// <summary>A narrower limit for conditional writes, which is taken after <see cref="Large"/>.</summary>
    public LargeRequests LargeConditional { get; } = new(Limits.CqlLargeConditionalBytesAtOnceMax);

    public required DiskPace Pace { get; init; }

    public bool AllowsAnyTimestamp { get; init; }

    /// <summary>The time, in seconds, against which this request evaluates TTLs. Null to use the node's clock.</summary>
    public int? NowSecondsOf(QueryParameters parameters) => parameters.NowInSeconds ?? (int?)ExpiryTime?.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Refuses a write to a table with <c>max_ttl</c> that brings its own time, by which its cells could live longer.</summary>
    public static void CheckTimeOfWrite(QueryParameters parameters, TableSchema table)
    {
        if (parameters.NowInSeconds is not null && table.Options.MaxTimeToLiveSeconds > 0)
        {
            throw ClientErrorException.Invalid(
                $"A write to {table.Keyspace}.{table.Name} cannot set now_in_seconds: the table has max_ttl");
        }
    }

    /// <summary>Compiles a statement. A large plan is charged to the request, first by an estimate, then by its actual size.</summary>
    public CompiledStatement Compile(string text, string? keyspace, ClientRequest request)
    {
        const long ChargeMax = Limits.CqlRequestBytesMax / 2;
        var estimate = Math.Min(StatementCompiler.EstimateBytes(text), ChargeMax);
        request.Charge(estimate);
        var compiled = Compiler.Compile(text, keyspace);
        request.Refund(estimate);
        request.Charge(Math.Min(compiled.ExtraBytes, ChargeMax));
        return compiled;
    }
}
