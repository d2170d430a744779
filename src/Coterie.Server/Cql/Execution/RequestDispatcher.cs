using System.Runtime.CompilerServices;
using Coterie.Cluster.Metadata.View;
using Coterie.Cql;
using Coterie.Cql.Plans;
using Coterie.Model.Metadata.Ring;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Cql.Tracing;
using Coterie.Server.Services;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Routes each request to its executor, after checking that the message is allowed in the connection's current state. Any exception from a
/// request is caught here and becomes its error response.
/// </summary>
internal sealed class RequestDispatcher : IRequestDispatcher
{
    private readonly CqlServices _services;
    private readonly SelectExecutor _select;
    private readonly ModificationExecutor _modifications;
    private readonly BatchExecutor _batches;
    private readonly SchemaExecutor _schema;
    private readonly DescribeExecutor _describe;
    private readonly AccessExecutor _roles;

    public RequestDispatcher(CqlServices services, LeaderBatches leaderBatches)
    {
        _services = services;
        _select = new SelectExecutor(services);
        var conditional = new ConditionalExecutor(services);
        var sender = new MutationSender(services);
        _modifications = new ModificationExecutor(services, conditional, sender);
        _batches = new BatchExecutor(services, _modifications, conditional, sender, leaderBatches);
        _schema = new SchemaExecutor(services);
        _describe = new DescribeExecutor(services);
        _roles = new AccessExecutor(services, services.Access.Passwords);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask AnswerAsync(ClientRequest request)
    {
        var epoch = _services.Metadata.Current.Epoch;
        try
        {
            await _services.Heartbeats.SettleTimeAsync();
            using var turn = await _services.Pace.TakeAsync(_services.Large, request.Body.Length);
            await DispatchAsync(request);
        }
        catch (Exception refusal) when (DependsOnMetadata(refusal))
        {
            await ConfirmOrRetryAsync(request, refusal, epoch);
        }
        catch (Exception e)
        {
            Fail(request, e);
        }
    }

    private static bool DependsOnMetadata(Exception refusal) =>
        refusal is CqlInvalidException { IsUnknownName: true } or ClientErrorException { Code: ErrorCode.Unauthorized };

    /// <summary>
    /// Confirms the metadata, and retries once if it has changed: another node may have created the unknown object, or granted the
    /// permission. This is safe because statements are compiled and authorized before anything is executed.
    /// </summary>
    private async ValueTask ConfirmOrRetryAsync(ClientRequest request, Exception refusal, Epoch refusedAt)
    {
        try
        {
            if (refusal is CqlInvalidException)
            {
                RefuseIfUnable(request, plan: null);
            }

            await _services.Metadata.ConfirmAsync(refusal.Message);
            if (_services.Metadata.Current.Epoch == refusedAt)
            {
                Fail(request, refusal);
                return;
            }

            request.Rewind();
            await DispatchAsync(request);
        }
        catch (MetadataUnavailableException e) when (e.Unconfirmed is not null)
        {
            AuditIfUnauthorized(request, refusal);
            Fail(request, e);
        }
        catch (Exception e)
        {
            Fail(request, e);
        }
    }

    /// <summary>Answers a DROP … IF EXISTS that found nothing to drop, unless newer metadata has the object.</summary>
    private async ValueTask DropNothingAsync(ClientRequest request, StatementContext statement)
    {
        await _services.Metadata.ConfirmAsync();
        var compiled = _services.Compiler.Refresh(statement.Compiled, statement.Text, statement.Keyspace);
        if (compiled.Plan is NothingPlan { Warning: var warning })
        {
            request.Warnings = warning is null ? [] : [warning];
            Answer.Void(request, null, null);
            return;
        }

        _services.Access.Control.Check(request.Session.Login, compiled.Plan);
        await RunPlanAsync(request, statement with { Compiled = compiled });
    }

    private ValueTask DispatchAsync(ClientRequest request)
    {
        var body = new BodyReader(request.Body);
        var opcode = request.Header.Opcode;
        if ((request.Header.Flags & FrameFlags.CustomPayload) != 0)
        {
            request.Payload = PayloadRequest.Read(ref body);
            if (request.Payload.TraceParent is { } parent && opcode is Opcode.Query or Opcode.Execute or Opcode.Batch
                && _services.Traces.Log.Joins(parent))
            {
                request.BeginTrace(_services.Traces.Log, isAskedFor: false);
            }
        }

        if ((request.Header.Flags & FrameFlags.Tracing) != 0 && opcode is Opcode.Query or Opcode.Prepare or Opcode.Execute or Opcode.Batch)
        {
            request.BeginTrace(_services.Traces.Log, isAskedFor: true);
        }

        if (!request.Session.IsReady && opcode is not (Opcode.Startup or Opcode.Options) && !(request.Session.IsStarted && opcode == Opcode.AuthResponse))
        {
            throw ClientErrorException.Protocol($"Unexpected message {NameOf(opcode)}, expecting {(request.Session.IsStarted ? "AUTH_RESPONSE" : "STARTUP or OPTIONS")}");
        }

        switch (opcode)
        {
            case Opcode.Execute:
                return ExecuteAsync(request, ref body);
            case Opcode.Query:
                return QueryAsync(request, ref body);
            case Opcode.Batch:
                return BatchAsync(request, ref body);
            case Opcode.Prepare:
                Prepare(request, ref body);
                break;
            case Opcode.Register:
                Register(request, ref body);
                break;
            case Opcode.Options:
                Answer.Begin(request);
                SupportedMessage.Write(request.Response);
                Answer.End(request, Opcode.Supported);
                break;
            case Opcode.Startup:
                Startup(request, ref body);
                break;
            case Opcode.AuthResponse when !request.Session.IsReady && request.Session.TryBeginLogin():
                return LogInAsync(request, body.ReadBytes() ?? default);
            default:
                throw ClientErrorException.Protocol($"Unexpected message {NameOf(opcode)}: it is not one that clients send, or not one that was asked for");
        }

        return ValueTask.CompletedTask;
    }

    private ValueTask ExecuteAsync(ClientRequest request, ref BodyReader body)
    {
        var id = body.ReadShortBytes();
        if (request.Header.Version >= ProtocolVersions.V5)
        {
            request.Parameters.KnownColumns = body.ReadShortBytes();
        }

        request.Parameters.Read(ref body, request.Values, request.Header.Version);
        request.IsParsed = true;
        var prepared = _services.Prepared.Find(id.Span) ?? throw new UnpreparedException(id);
        var compiled = prepared.ForExecution(_services.Compiler) ?? throw new UnpreparedException(id);
        return RunAsync(request, new StatementContext(
            compiled, prepared, prepared.Text, prepared.Keyspace, ValueBinding.InOrder(request, compiled.Plan.Markers)));
    }

    private ValueTask QueryAsync(ClientRequest request, ref BodyReader body)
    {
        var text = body.ReadLongString(Limits.StatementBytesMax);
        request.Parameters.Read(ref body, request.Values, request.Header.Version);
        request.IsParsed = true;
        var keyspace = request.Keyspace;
        var compiled = _services.Compile(text, keyspace, request);
        return RunAsync(request, new StatementContext(compiled, null, text, keyspace, ValueBinding.InOrder(request, compiled.Plan.Markers)));
    }

    private ValueTask BatchAsync(ClientRequest request, ref BodyReader body)
    {
        var kind = BatchMessage.Read(ref body, request.Statements, request.Values, request.Parameters, request.Header.Version);
        request.IsParsed = true;
        request.Kind = RequestKind.Write;
        request.Trace?.Execute(
            "Execute batch of CQL3 queries",
            $"The batch has {request.Statements.Count} statements",
            new TraceSubject("BATCH", request.Keyspace, null, null),
            TraceParameters.Of(request.Parameters));
        RefuseIfUnable(request, plan: null);
        return _services.Access.Shares.Of(request.Session.Login) is { } turns ? RunBatchLimitedAsync(turns, request, kind) : _batches.ExecuteMessageAsync(request, kind);
    }

    private ValueTask RunAsync(ClientRequest request, in StatementContext statement)
    {
        request.Trace?.Execute(
            statement.Prepared is null ? "Execute CQL3 query" : "Execute CQL3 prepared query",
            statement.Prepared is null ? "The statement is compiled" : "The prepared statement is known",
            TraceSubject.Of(statement),
            TraceParameters.Of(request.Parameters, statement));
        request.Statement = statement;
        _services.Access.Control.Check(request.Session.Login, statement.Compiled.Plan);
        RefuseIfUnable(request, statement.Compiled.Plan);
        return _services.Access.Shares.Of(request.Session.Login) is { } turns && RoleLimiters.IsLimited(statement.Compiled.Plan)
            ? RunLimitedAsync(turns, request, statement)
            : RunPlanAsync(request, statement);
    }

    /// <summary>
    /// Refuses a request that needs the disk or other nodes, with the error after which the driver sends any statement to the next node.
    /// </summary>
    /// <param name="plan">Null for a BATCH message, or a statement that needs newer metadata.</param>
    private void RefuseIfUnable(ClientRequest request, Plan? plan)
    {
        if (_services.Status().Refusal is { } refusal && (plan is null or SchemaPlan or AccessPlan || RoleLimiters.IsLimited(plan)))
        {
            // The Node.js driver repeats only idempotent statements after IsBootstrapping. Some other drivers give up after Unavailable.
            throw new ClientErrorException(DriverTraits.IsNodeJs(request.Session) ? ErrorCode.Unavailable : ErrorCode.Bootstrapping, refusal);
        }

        if (IsAboutToBeUnlisted() && plan is null or ModificationPlan or BatchPlan && DriverTraits.ResendsAfterRemoval(request.Session))
        {
            throw new ClientErrorException(ErrorCode.Bootstrapping, "This node is about to leave and runs no new writes: use another node");
        }
    }

    /// <summary>Whether this node is so far into its leave that drivers are about to get its REMOVED_NODE event, or have got it.</summary>
    private bool IsAboutToBeUnlisted() =>
        _services.Metadata.Current is var metadata && metadata.Ring.Leaving.Contains(_services.Cluster.Self)
        && (metadata.Ring.Change is { Step: RingStep.Joint } || metadata.Nodes[_services.Cluster.Self].Tokens.IsEmpty);

    private async ValueTask RunLimitedAsync(RoleLimiter turns, ClientRequest request, StatementContext statement)
    {
        using var turn = await AcquirePermitAsync(turns, request);
        await RunPlanAsync(request, statement);
    }

    private async ValueTask RunBatchLimitedAsync(RoleLimiter turns, ClientRequest request, BatchKind kind)
    {
        using var turn = await AcquirePermitAsync(turns, request);
        await _batches.ExecuteMessageAsync(request, kind);
    }

    /// <summary>Waits for the role's permit, then resets the arrival time so that throttling does not count as latency.</summary>
    private async ValueTask<RoleLimiter.Permit> AcquirePermitAsync(RoleLimiter turns, ClientRequest request)
    {
        try
        {
            return await turns.BeginAsync();
        }
        finally
        {
            request.ArrivedAt = _services.Time.GetTimestamp();
        }
    }

    private ValueTask RunPlanAsync(ClientRequest request, in StatementContext statement)
    {
        switch (statement.Compiled.Plan)
        {
            case SelectPlan select:
                (request.Kind, request.Table) = (RequestKind.Read, statement.Compiled.Keyspace is null ? null : select.Table);
                return _select.ExecuteAsync(request, statement);
            case ModificationPlan modification:
                (request.Kind, request.Table) = (RequestKind.Write, modification.Table);
                return _modifications.ExecuteAsync(request, statement);
            case BatchPlan batch:
                (request.Kind, request.Table) = (RequestKind.Write, batch.Statements is [var first, ..] ? first.Plan.Table : null);
                return _batches.ExecuteTextAsync(request, statement);
            case SchemaPlan schema:
                return ChangeAsync(request, statement, _schema.ChangeAsync(request, schema));
            case NothingPlan:
                return DropNothingAsync(request, statement);
            case DescribePlan describe:
                DescribeExecutor.Describe(request, describe);
                return ValueTask.CompletedTask;
            case DescribeClusterPlan describe:
                _describe.DescribeCluster(request, describe);
                return ValueTask.CompletedTask;
            case AccessPlan { Request: ListRolesRequest or ListPermissionsRequest } list:
                return _roles.ExecuteAsync(request, list);
            case AccessPlan access:
                return ChangeAsync(request, statement, _roles.ExecuteAsync(request, access));
            case UsePlan use:
                _schema.Use(request, use);
                return ValueTask.CompletedTask;
            default:
                throw new BrokenRequestException($"nothing executes a {statement.Compiled.Plan.GetType().Name}");
        }
    }

    /// <summary>Awaits the change, then records it in the audit log.</summary>
    private ValueTask ChangeAsync(ClientRequest request, in StatementContext statement, ValueTask change)
    {
        return NoteAsync(PasswordText.Hide(statement.Text, statement.Compiled.Plan));

        async ValueTask NoteAsync(string text)
        {
            await change;
            _services.Access.Audit.Record(new AuditEvent(AuditKind.Changed, request.Session.Login?.Role, request.Connection.RemoteEndPoint, text));
        }
    }

    private void Prepare(ClientRequest request, ref BodyReader body)
    {
        var (text, own) = PrepareMessage.Read(ref body, request.Header.Version);
        request.IsParsed = true;
        var keyspace = own ?? request.Session.Keyspace;
        var id = PreparedId.Of(keyspace, text);
        var fresh = _services.Compile(text, keyspace, request);
        if (keyspace is not null && !fresh.Plan.DependsOnUse)
        {
            id = _services.Prepared.Ids.Choose(request.Connection.RemoteEndPoint, id, PreparedId.Of(null, text));
        }

        Span<byte> idBytes = stackalloc byte[PreparedId.Size];
        id.Write(idBytes);
        var prepared = _services.Prepared.Add(new PreparedStatement(id, keyspace, text, fresh));
        var compiled = prepared.ForPreparation(_services.Compiler);
        _services.Prepared.Changed?.Invoke();
        request.Trace?.Execute(
            "Preparing CQL3 query", "The statement is compiled", new TraceSubject("PREPARE", keyspace, null, null),
            new SortedDictionary<string, string> { ["query"] = TraceParameters.Cut(PasswordText.Hide(text, compiled.Plan)) });
        Answer.Begin(request);
        PreparedMessage.Write(request.Response, idBytes, compiled.Markers, compiled.Plan.PartitionKeyMarkers.AsSpan(), compiled.Columns, request.Header.Version);
        Answer.End(request, Opcode.Result);
    }

    private static void Register(ClientRequest request, ref BodyReader body)
    {
        request.Session.Events |= RegisterMessage.Read(ref body);
        Answer.Begin(request);
        Answer.End(request, Opcode.Ready);
    }

    private void Startup(ClientRequest request, ref BodyReader body)
    {
        if (request.Session.IsStarted)
        {
            throw ClientErrorException.Protocol("Unexpected message STARTUP: the connection has been started");
        }

        var startup = StartupMessage.Read(ref body);
        if (startup.CqlVersion is null)
        {
            throw ClientErrorException.Protocol("Missing value CQL_VERSION in STARTUP message");
        }

        if (!startup.IsCqlVersionKnown)
        {
            throw ClientErrorException.Protocol($"CQL version {startup.CqlVersion} is not supported: 3.0.0 and later are");
        }

        if (startup.Compression is { } compression && !compression.Equals(Lz4Body.Name, StringComparison.OrdinalIgnoreCase))
        {
            throw ClientErrorException.Protocol($"Unknown compression algorithm: {compression}; {Lz4Body.Name} is supported");
        }

        request.Session.Start(startup.Compression is not null, startup.Options, needsLogin: _services.Access.Logins is not null);
        Answer.Begin(request);
        if (_services.Access.Logins is not null)
        {
            request.Response.WriteString(Logins.Authenticator);
        }

        Answer.End(request, _services.Access.Logins is not null ? Opcode.Authenticate : Opcode.Ready);
    }

    private async ValueTask LogInAsync(ClientRequest request, ReadOnlyMemory<byte> token)
    {
        try
        {
            request.Session.Admit(await _services.Access.Logins!.LogInAsync(request.Connection.RemoteEndPoint, token));
        }
        finally
        {
            request.Session.EndLogin();
        }

        Answer.Begin(request);
        request.Response.WriteInt(-1);
        Answer.End(request, Opcode.AuthSuccess);
    }

    private void Fail(ClientRequest request, Exception e)
    {
        if (e is MalformedDataException && request.IsParsed)
        {
            // The message parsed correctly, so the corrupt data is on the server's side.
            e = new BrokenRequestException(e.Message);
        }

        if (e is UnpreparedException unprepared)
        {
            _services.Prepared.Ids.Missed(request.Connection.RemoteEndPoint, unprepared.Id.Span);
        }

        if (CqlErrors.IsUnexpected(e))
        {
            _services.Log.RequestFailed(e);
        }

        AuditIfUnauthorized(request, e);
        Answer.Error(request, e);
        if (e is BrokenInvariantException)
        {
            _services.Fatal(e);
        }
    }

    private void AuditIfUnauthorized(ClientRequest request, Exception e)
    {
        if (CqlErrors.CodeOf(e) == ErrorCode.Unauthorized)
        {
            var from = request.Connection.RemoteEndPoint;
            _services.Access.Audit.Record(new AuditEvent(AuditKind.Refused, request.Session.Login?.Role, from, e.Message));
        }
    }

    private static string NameOf(Opcode opcode) =>
        Enum.IsDefined(opcode) ? opcode.ToString().ToUpperInvariant() : $"0x{(byte)opcode:X2}";
}
