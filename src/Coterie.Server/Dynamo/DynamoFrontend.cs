using Coterie.Cluster.Metadata.View;
using Coterie.Dynamo;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Backups;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Streams;
using Coterie.Dynamo.Tables;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Dynamo.Backups;
using Coterie.Server.Dynamo.Execution;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo;

/// <summary>The entry point of the DynamoDB API. It compiles a request, checks its role's permissions and runs the plan.</summary>
public sealed class DynamoFrontend
{
    /// <summary>The most times that a request is compiled, if concurrent changes to its table force retries.</summary>
    private const int AttemptsMax = 16;

    private readonly ExecutionServices _services;
    private readonly ItemParts _parts;
    private readonly TableMode _defaultMode;
    private readonly Func<TableSchema, (long, long)> _sizeOf;

    internal DynamoFrontend(ExecutionServices services, ItemParts parts, TableMode defaultMode, Func<TableSchema, (long, long)> sizeOf) =>
        (_services, _parts, _defaultMode, _sizeOf) = (services, parts, defaultMode, sizeOf);

    /// <summary>Null if the node has no address for backups.</summary>
    internal BackupRequests? Backups { get; init; }

    /// <summary>Answers a request that the node makes for an operator, as in an import.</summary>
    public async ValueTask<DynamoAnswer> AnswerOperatorAsync(string operation, byte[] body) =>
        await AnswerAsync(new DynamoRequest(operation, body, Login: null, new(System.Net.IPAddress.Loopback, 0), "") { IsOfOperator = true });

    /// <summary>Executes a request. Never throws: a failure is returned as an error response.</summary>
    public async Task<DynamoAnswer> AnswerAsync(DynamoRequest request)
    {
        var (began, kind) = (_services.Time.GetTimestamp(), RequestKind.Other);
        TableSchema? table = null;
        try
        {
            await _services.Heartbeats.SettleTimeAsync();
            if (_services.Status().Refusal is { } refusal)
            {
                throw DynamoException.Unavailable(refusal);
            }

            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                var plan = await CompileAsync(request);
                kind = plan is WritesPlan or StatementBatchPlan { Writes: true } ? RequestKind.Write
                    : plan is ReadsPlan or PagePlan or ShardPlan or SelectPlan or StatementBatchPlan ? RequestKind.Read
                    : RequestKind.Other;
                table = FirstTableOf(plan)?.Schema;
                await AuthorizeAsync(request, plan);
                var isOfTable = kind == RequestKind.Other && plan is not BackupPlan;
                if (await (isOfTable ? ChangeAsync(request, plan) : RunLimitedAsync(request, plan)) is { } answer)
                {
                    return answer;
                }
            }

            throw DynamoException.LimitExceeded("The table is being changed by too many requests at once");
        }
        catch (OutOfMemoryException full)
        {
            // A write may have been applied before its response proved too large.
            var refusal = DynamoException.Throttled(full.Message);
            return DynamoAnswer.Of(kind == RequestKind.Write ? refusal.AsPossiblyApplied() : refusal);
        }
        catch (Exception e)
        {
            var mayLackTable = kind != RequestKind.Other && e is DynamoException { Status: >= 500 };
            var error = (mayLackTable ? await DeletedTableAsync(request) : null) ?? Failed(request, e);
            return DynamoAnswer.Of(kind == RequestKind.Read ? error.OfRead() : error);
        }
        finally
        {
            _services.Counters.Answered(kind, table, _services.Time.GetElapsedTime(began));
        }
    }

    private static DynamoTable? FirstTableOf(DynamoPlan plan) => plan switch
    {
        ReadsPlan { Reads: [var read, ..] } => read.Table,
        WritesPlan { Actions: [var action, ..] } => action.Table,
        PagePlan page => page.Table,
        SelectPlan select => select.Parts[0].Table,
        StatementBatchPlan { Statements: [var first, ..] } => first.Read?.Table ?? first.Action?.Table,
        _ => null,
    };

    /// <summary>Compiles the request. Before reporting a table or index as missing, it confirms the metadata and tries again.</summary>
    private async ValueTask<DynamoPlan> CompileAsync(DynamoRequest request)
    {
        var scope = ScopeOf(request);
        try
        {
            var plan = DynamoCompiler.Compile(request.Operation, request.Body, scope);
            if (plan is not StatementBatchPlan { NamesMissingTable: true })
            {
                return plan;
            }

            await _services.Metadata.ConfirmAsync();
        }
        catch (DynamoException e) when (e.DependsOnMetadata || request.Operation is "UpdateTable" or "UpdateTimeToLive")
        {
            // Those two operations are validated against the table's present settings.
            await ConfirmAsync(request, e);
            if (ReferenceEquals(scope.Catalog, _parts.Tables.Catalog))
            {
                throw;
            }
        }

        return DynamoCompiler.Compile(request.Operation, request.Body, ScopeOf(request));
    }

    /// <summary>Confirms the metadata on which a refusal rests. A data centre that is cut off may still say that a table exists.</summary>
    private async Task ConfirmAsync(DynamoRequest request, DynamoException refusal)
    {
        try
        {
            await _services.Metadata.ConfirmAsync(refusal.Message);
        }
        catch (MetadataUnavailableException) when (
            (request.Operation, refusal.Type) is ("CreateTable", DynamoException.InUseType) && _services.Metadata.IsInWorkingDatacenter)
        {
            // Applications create their tables at every start, and expect this refusal.
        }
    }

    /// <summary>Refreshes the metadata, which may lag the replicas'. Returns a not-found error if the request's table is deleted; else null.</summary>
    private async Task<DynamoException?> DeletedTableAsync(DynamoRequest request)
    {
        try
        {
            await _services.Cluster.CatchUpAsync();
            DynamoCompiler.Compile(request.Operation, request.Body, ScopeOf(request));
            return null;
        }
        catch (Exception e) when (e is DynamoException or OperationCanceledException or ObjectDisposedException)
        {
            return e is DynamoException { Type: DynamoException.NotFoundType } notFound ? notFound : null;
        }
    }

    private DynamoScope ScopeOf(in DynamoRequest request) =>
        new(_parts.Tables.Catalog, _services.Time.GetUtcNow(), _services.Cluster.Ids, _defaultMode, _sizeOf, request.Endpoint)
        {
            Region = request.Region ?? DynamoScope.LocalRegion,
            Accepted = request.Accepted,
            IsImport = request.IsOfOperator,
        };

    /// <summary>Confirms the metadata before it denies access, because the permission may be new.</summary>
    private async ValueTask AuthorizeAsync(DynamoRequest request, DynamoPlan plan)
    {
        try
        {
            CheckAccess(request, plan);
        }
        catch (ClientErrorException denied)
        {
            try
            {
                await _services.Metadata.ConfirmAsync(denied.Message);
            }
            catch (MetadataUnavailableException)
            {
                _services.Access.Audit.Record(new AuditEvent(AuditKind.Refused, request.Login?.Role, request.From, denied.Message));
                throw;
            }

            CheckAccess(request, plan);
        }
    }

    private void CheckAccess(in DynamoRequest request, DynamoPlan plan)
    {
        var needsLogin = _services.Access.Logins is not null && !request.IsOfOperator;
        Check.Request(request.Login is not null || !needsLogin, "a request that nobody has signed");
        if (request.Login?.AuthorityIn(_services.Metadata.Current) is { IsSuperuser: false } authority)
        {
            foreach (var (permission, resource) in plan.Needs)
            {
                AccessControl.Demand(authority, permission, resource);
            }
        }
    }

    private async Task<DynamoAnswer?> RunLimitedAsync(DynamoRequest request, DynamoPlan plan)
    {
        using var turn = _services.Access.Shares.Of(request.Login) is { } turns ? await turns.BeginAsync() : (RoleLimiter.Permit?)null;
        switch (plan)
        {
            case GetPlan get:
                return get.Answer(await _parts.Reads.GetAsync(get.Read));
            case WritePlan write:
                var (before, after) = await _parts.Actions.ApplyAsync(write.Action);
                return write.Answer(before, after);
            case PagePlan page:
                return (await _parts.Reads.FillAsync(page)).Answer();
            case SelectPlan select:
                return select.Answer(await _parts.Reads.FillAsync(select));
            case StatementBatchPlan batch:
                return batch.Answer(await ItemBatch.RunAsync(batch, _parts.Reads, _parts.Actions));
            case BatchGetPlan batch:
                return batch.Answer(await ItemBatch.RunAsync(batch.Reads, _parts.Reads.GetAsync));
            case BatchWritePlan batch:
                return batch.Answer(await ItemBatch.RunAsync(batch.Actions, async action => (await _parts.Actions.ApplyAsync(action)).After));
            case TransactGetPlan transaction:
                return transaction.Answer(await _parts.Transactions.GetAsync(transaction));
            case TransactWritePlan transaction:
                await _parts.Transactions.WriteAsync(transaction);
                return transaction.Answer();
            case ShardPlan shard:
                return await _parts.Streams.ReadAsync(shard);
            case BackupPlan backup:
                return Backups is not null
                    ? await Backups.RunAsync(request, backup, ScopeOf(request))
                    : throw DynamoException.Validation("This node has no place for backups: set Backup:To on every node");
            default:
                throw new BrokenRequestException($"nothing executes a {plan.GetType().Name}");
        }
    }

    /// <summary>Runs a table operation. Returns null if a concurrent change won and the request must be compiled again.</summary>
    private async Task<DynamoAnswer?> ChangeAsync(DynamoRequest request, DynamoPlan plan)
    {
        if (plan is AnsweredPlan answered)
        {
            return DynamoAnswer.Of(answered.Answer);
        }

        var table = plan switch
        {
            CreateTablePlan create => await _parts.Tables.CreateAsync(create, request.Login),
            AlterTablePlan alter => await _parts.Tables.TryChangeAsync(alter.Table, alter.Next),
            DeleteTablePlan delete => await _parts.Tables.DeleteAsync(delete.Table),
            _ => throw new BrokenRequestException($"nothing executes a {plan.GetType().Name}"),
        };
        if (table is null)
        {
            return null;
        }

        _services.Access.Audit.Record(new AuditEvent(AuditKind.Changed, request.Login?.Role, request.From, $"{request.Operation} {table.Name}"));
        return plan is AlterTablePlan { Answer: { } answer } ? DynamoAnswer.Of(answer) : TableDescription.Changed(table, ScopeOf(request), isDeleted: plan is DeleteTablePlan);
    }

    private DynamoException Failed(in DynamoRequest request, Exception e)
    {
        var error = e switch
        {
            DynamoException known => known,
            ClientErrorException { Code: ErrorCode.Unauthorized } => new DynamoException(DynamoException.AccessDeniedType, e.Message),
            ClientErrorException { Code: ErrorCode.Overloaded } => DynamoException.Throttled(e.Message),
            MetadataUnavailableException { Unconfirmed: not null } => DynamoException.Unavailable(e.Message),
            MetadataUnavailableException => DynamoException.Internal($"Tables cannot be changed now: {e.Message}"),
            OperationCanceledException or ObjectDisposedException =>
                DynamoException.Internal("This node is stopping. A write may still be applied"),
            _ => null,
        };
        if (error is null)
        {
            _services.Log.RequestFailed(e);
        }
        else if (error.Type == DynamoException.AccessDeniedType)
        {
            _services.Access.Audit.Record(new AuditEvent(AuditKind.Refused, request.Login?.Role, request.From, e.Message));
        }

        if (e is BrokenInvariantException)
        {
            _services.Fatal(e);
        }

        return error ?? DynamoException.Internal("The request failed; this node's log says why");
    }
}
