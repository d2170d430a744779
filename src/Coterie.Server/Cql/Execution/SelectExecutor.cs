using System.Runtime.CompilerServices;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Cql.Plans;
using Coterie.Model.Consistency;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Executes SELECT. It fills one page read by read, projects rows as they arrive, and returns the paging state. Aggregates read
/// all pages and return one row. System tables take the same path with another row source.
/// </summary>
internal sealed class SelectExecutor(CqlServices services)
{
    private readonly BoundedPool<ResultPage> _pages = new(Limits.CoordinatedReadsMax, static () => new ResultPage());
    private volatile PagingState? _paging;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask ExecuteAsync(ClientRequest request, StatementContext statement)
    {
        if (statement.Compiled.Keyspace is null && request.Parameters.Consistency == ConsistencyLevel.Serial)
        {
            // A system table shows this node's metadata. At SERIAL, it must show every acknowledged change.
            await services.Metadata.ConfirmAsync();
        }

        var page = _pages.Rent();
        var turn = await services.Large.TakeForAnswerAsync(request, statement);
        try
        {
            var requirement = RequirementOf(request, statement);
            Begin(page, request, statement, requirement);
            var (mayRunAhead, hasRunAhead) = (turn.IsNone, false);
            while (page.Next() is { } command)
            {
                if (mayRunAhead && statement.Compiled is { Keyspace: not null, Table.PartOf: null } && page.NextMany() is { } many)
                {
                    await ReadManyAsync(page, RequestOf(request, statement, command, requirement), many);
                }

                var reading = page.TakeStarted() ?? ReadAsync(request, statement, command, requirement);
                for (; mayRunAhead && page.NextAhead() is { } ahead; hasRunAhead = true)
                {
                    page.Started(ReadAsync(request, statement, ahead, requirement));
                }

                var outcome = await reading;
                if (outcome.Outcome.Result == RequestResult.Overloaded && hasRunAhead)
                {
                    // This statement's concurrent reads may have caused the overload. Retry with one read at a time.
                    (mayRunAhead, hasRunAhead) = (false, false);
                    await page.DropStartedAsync();
                    continue;
                }

                if (outcome.Outcome.Result == RequestResult.Timeout && turn.IsNone && services.Large.ExpectedOf(statement) > 0)
                {
                    // The read started without a permit, before its response was known to be large, and so competed with many others. Retry with a permit.
                    mayRunAhead = false;
                    await page.DropStartedAsync();
                    turn = await services.Large.TakeForAnswerAsync(request, statement);
                    outcome = await ReadAsync(request, statement, command, requirement);
                }

                page.Report = ReplicaReport.Join(page.Report, outcome.Report);
                if (!outcome.Outcome.IsSuccess)
                {
                    Answer.FailedRead(request, outcome.Outcome, page.Report, statement.Compiled.Metadata);
                    return;
                }

                page.Take(outcome);
            }

            Finish(request, statement, page);
        }
        finally
        {
            turn.Dispose();

            // The keys of these reads lie in the request's buffer, which the next request reuses.
            await page.DropStartedAsync();
            page.Clear();
            _pages.Return(page);
        }
    }

    private static ReplicaRequirement RequirementOf(ClientRequest request, in StatementContext statement) =>
        statement.Compiled.Keyspace is null ? default : Consistencies.OfRead(request, statement.Compiled.Requirements);

    /// <summary>Starts the page. A malformed bound value is reported as an Invalid error instead of a protocol error.</summary>
    private void Begin(ResultPage page, ClientRequest request, in StatementContext statement, ReplicaRequirement requirement)
    {
        var plan = (SelectPlan)statement.Compiled.Plan;
        var moment = services.Time.GetUtcNow();
        var now = services.NowSecondsOf(request.Parameters) ?? moment.ToUnixTimeSeconds();
        statement.Values.BeginExecution(moment);
        try
        {
            var limit = plan.Limit(statement.Values);
            if (plan.IsOrdered && request.Parameters.PageSize > 0 && limit > request.Parameters.PageSize)
            {
                throw ClientErrorException.Invalid(
                    "Cannot page queries with both ORDER BY and a IN restriction on the partition key; "
                    + "you must either remove the ORDER BY or the IN and sort client side, or disable paging for this query");
            }

            var mergesReplicas = statement.Compiled.Keyspace is { IsLeaderBased: false } && requirement.Count > 1;
            var reads = plan.Reads(statement.Values, now, mergesReplicas);
            var projector = plan.CreateProjector(statement.Values, now);
            var position = new PagePosition(0, limit, null);
            if (request.Parameters.PagingState is { IsEmpty: false } state && (!plan.IsAggregate || plan.IsGrouped))
            {
                position = Paging().Read(state.Span, statement.Id, statement.Values, plan.Table.Id).Within(plan, statement.Values, reads);
            }

            page.Begin(reads, projector, position, plan.PartitionLimit(statement.Values), request.Parameters.PageSize, plan.IsAggregate, request.Rows);
        }
        catch (MalformedDataException e)
        {
            throw ClientErrorException.Invalid(e.Message);
        }
    }

    private ValueTask<ReadOutcome> ReadAsync(ClientRequest request, in StatementContext statement, ReadCommand command, ReplicaRequirement requirement)
    {
        var table = statement.Compiled.Table!;
        if (statement.Compiled.Keyspace is not null)
        {
            var read = RequestOf(request, statement, command, requirement);
            return table.PartOf is null ? services.Coordinators.Reads.ReadAsync(read) : new(ReadFeedAsync(request, read));
        }

        return table.Keyspace == SystemKeyspaces.Traces
            ? services.Traces.ReadAsync(table, command, services.Stopping)
            : new ValueTask<ReadOutcome>(services.SystemTables.Read(table, command, services.Metadata.Current));
    }

    private async ValueTask ReadManyAsync(ResultPage page, ReadRequest read, List<ReadCommand> commands) =>
        page.Known(await services.Coordinators.Reads.TryReadManyAsync(read, commands));

    private Task<ReadOutcome> ReadFeedAsync(ClientRequest request, ReadRequest read) =>
        new FeedReader(services, read, warning => request.Warnings = [.. request.Warnings, warning]).ReadAsync();

    private ReadRequest RequestOf(ClientRequest request, in StatementContext statement, ReadCommand command, ReplicaRequirement requirement) => new(
        statement.Compiled.Keyspace!,
        statement.Compiled.Table!,
        command,
        requirement,
        command.PartitionKey is null ? services.Timeouts.Range : services.Timeouts.Read,
        request.WantsReport)
    {
        AnyReplica = Consistencies.IsOne(requirement),
        MaxStaleness = Consistencies.IsSerial(request) ? null : request.Payload.MaxStaleness,
        IsSerial = command.PartitionKey is not null && Consistencies.IsSerial(request),
    };

    private void Finish(ClientRequest request, in StatementContext statement, ResultPage page)
    {
        page.Finish(((SelectPlan)statement.Compiled.Plan).IsGrouped);
        var state = page.Rest is { } rest
            ? Paging().Write(rest, statement.Id, statement.Values, statement.Compiled.Table!.Id)
            : [];
        HeapRoom.Require(request.Rows.WrittenCount);
        Answer.Begin(request, page.Report, statement.Compiled.Metadata);
        RowsMessage.Write(
            request.Response,
            statement.Compiled.Columns!,
            statement.SkipsMetadata(request.Parameters),
            state,
            page.Count,
            request.Rows.Written,
            statement.HasOtherColumns(request.Parameters));
        Answer.End(request, Opcode.Result);
        services.Large.Answered(statement, request.Rows.WrittenCount);
    }

    /// <summary>Created lazily, because the cluster id is not yet known when the node is constructed.</summary>
    private PagingState Paging() => _paging ??= new PagingState(services.Metadata.Current.ClusterId);
}
