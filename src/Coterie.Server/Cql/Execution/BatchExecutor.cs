using Coterie.Cql.Binding;
using Coterie.Cql.Plans;
using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Executes BATCH messages and CQL BATCH statements. The writes to one partition become one mutation, which each replica applies
/// atomically, so a single-partition logged batch needs no batch log. A multi-partition logged batch is stored on two nodes until it is
/// fully applied. A conditional batch covers a single partition.
/// </summary>
internal sealed class BatchExecutor(CqlServices services, ModificationExecutor modifications, ConditionalExecutor conditional, MutationSender sender, LeaderBatches leaderBatches)
{
    /// <summary>A multi-partition batch larger than this gets a warning. This matches Cassandra's default.</summary>
    private const int WarnAboveBytes = 5 * 1024;

    public async ValueTask ExecuteMessageAsync(ClientRequest request, BatchKind kind)
    {
        CheckStatementCount(request.Statements.Count);
        var metadata = services.Metadata.Current;
        CompiledStatement? last = null;
        WriteTimestamp? shared = null;
        var (hasCounters, hasOthers) = (false, false);
        foreach (var statement in request.Statements)
        {
            var compiled = Compile(request, statement);
            var plan = PlanOf(compiled);
            request.Table ??= plan.Table;
            if (plan.IsConditional)
            {
                await ExecuteConditionalAsync(request, compiled);
                return;
            }

            var values = ValueBinding.Part(request, request.Values, statement.FirstValue, statement.ValueCount);
            if (!await modifications.AppendAsync(request, compiled, values, StampOf(request, plan, values, ref shared)))
            {
                return;
            }

            last = compiled;
            hasCounters |= plan.Table.IsCounter;
            hasOthers |= !plan.Table.IsCounter;
        }

        CounterRules.CheckBatch(kind, hasCounters, hasOthers, givesTimestamp: false);
        await WriteAsync(request, kind, last);
    }

    public async ValueTask ExecuteTextAsync(ClientRequest request, StatementContext statement)
    {
        var batch = (BatchPlan)statement.Compiled.Plan;
        CheckStatementCount(batch.Statements.Length);
        batch.CheckCount(statement.Values);
        if (batch.IsConditional)
        {
            await conditional.ExecuteAsync(
                request,
                statement.Compiled,
                [.. batch.Statements.Select(one => (one.Plan, ValueBinding.OwnPart(statement.Values, one.FirstMarker, one.Plan.Markers.Length)))],
                isBatch: true);
            return;
        }

        var shared = batch.Timestamp(statement.Values);
        LeaderBasedRules.CheckTimestamp(services.Metadata.Current, batch, shared is not null);
        var all = statement.Values;
        foreach (var (plan, first) in batch.Statements)
        {
            var own = services.Compiler.Part(plan, statement.Compiled.Metadata);
            var values = ValueBinding.Part(request, all, first, plan.Markers.Length);
            var stamp = batch.Timestamp(all) is { } given
                ? modifications.StampOf(request, plan.Table, hasTimestamp: true) with { Timestamp = given, IsGiven = true }
                : StampOf(request, plan, values, ref shared);
            if (!await modifications.AppendAsync(request, own, values, stamp))
            {
                return;
            }
        }

        await WriteAsync(request, batch.Kind, statement.Compiled);
    }

    /// <summary>Restarts the batch as a conditional one, including the statements before the first condition.</summary>
    private ValueTask ExecuteConditionalAsync(ClientRequest request, CompiledStatement compiled)
    {
        var statements = request.Statements.ConvertAll(statement =>
            (PlanOf(Compile(request, statement)), ValueBinding.OwnPart(request.Values, statement.FirstValue, statement.ValueCount)));
        return conditional.ExecuteAsync(request, compiled, statements, isBatch: true);
    }

    private static ModificationPlan PlanOf(CompiledStatement compiled) => compiled.Plan as ModificationPlan
        ?? throw ClientErrorException.Invalid("Invalid statement in batch: only UPDATE, INSERT and DELETE statements are allowed.");

    private static void CheckStatementCount(int count)
    {
        if (count > Limits.BatchStatementsMax)
        {
            throw ClientErrorException.Invalid($"A batch of {count} statements is too large: {Limits.BatchStatementsMax} are allowed");
        }
    }

    private CompiledStatement Compile(ClientRequest request, in BatchStatement statement)
    {
        var compiled = statement.Text is { } text
            ? services.Compile(text, request.Keyspace, request)
            : services.Prepared.Find(statement.PreparedId.Span)?.ForExecution(services.Compiler) ?? throw new UnpreparedException(statement.PreparedId);
        services.Access.Control.Check(request.Session.Login, compiled.Plan);
        return compiled;
    }

    /// <summary>Returns a statement's timestamp. Statements that give none share one, so that they are all newer or all older than any other write.</summary>
    private StampContext StampOf(ClientRequest request, ModificationPlan plan, BoundValues values, ref WriteTimestamp? shared)
    {
        var givesTimestamp = plan.GivesTimestamp(values);
        var takesClients = request.Parameters.DefaultTimestamp is not null && plan.Table.Timestamps == Model.Schema.TimestampSource.Client;
        var stamp = modifications.StampOf(request, plan.Table, givesTimestamp || (shared is not null && !takesClients));
        if (givesTimestamp || takesClients)
        {
            return stamp;
        }

        shared ??= stamp.Timestamp;
        return stamp with { Timestamp = shared.Value, IsOfClock = plan.Table.Timestamps == Model.Schema.TimestampSource.Server };
    }

    private async ValueTask WriteAsync(ClientRequest request, BatchKind kind, CompiledStatement? compiled)
    {
        if (compiled is null || request.Mutations.Count == 0)
        {
            Answer.Void(request, null, null);
            return;
        }

        if (request.Mutations is { Count: > 1, Bytes: > WarnAboveBytes and var bytes } mutations)
        {
            var tables = Enumerable.Range(0, mutations.Count).Select(mutations.Table).Distinct().Take(10).Select(static table => $"{table.Keyspace}.{table.Name}");
            request.Warnings = [$"Batch for [{string.Join(", ", tables)}] is of size {bytes}, exceeding specified threshold of {WarnAboveBytes} by {bytes - WarnAboveBytes}."];
        }

        if (LeaderBasedRules.NeedsIntents(services.Metadata.Current, request.Mutations, isLogged: kind == BatchKind.Logged))
        {
            await WriteLeaderBasedAsync(request, compiled);
            return;
        }

        await (request.Mutations.Table(0).IsCounter ? sender.WriteCountersAsync(request, compiled)
            : kind == BatchKind.Logged && request.Mutations.Count > 1
            ? sender.WriteLoggedAsync(request, compiled)
            : sender.WriteAsync(request, compiled));
    }

    private async Task WriteLeaderBasedAsync(ClientRequest request, CompiledStatement compiled)
    {
        // Only validates the consistency level, since a leader-based write needs a majority at any level.
        Consistencies.OfWrite(request, services.Compiler.RequirementsOf(
            ModificationExecutor.KeyspaceOf(services.Metadata.Current, request.Mutations.Table(0).Keyspace)));
        if (await leaderBatches.WriteAsync(request.Mutations) is { } failure)
        {
            Answer.FailedWrite(request, failure, compiled.Metadata);
        }
        else
        {
            Answer.Void(request, null, compiled.Metadata);
        }
    }
}
