using System.Runtime.CompilerServices;
using Coterie.Cluster.Clocks;
using Coterie.Coordinator.Reads;
using Coterie.Cql.Plans;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>Executes INSERT, UPDATE and DELETE: assigns timestamps, reads first if needed, builds a mutation per partition.</summary>
internal sealed class ModificationExecutor(CqlServices services, ConditionalExecutor conditional, MutationSender sender)
{
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask ExecuteAsync(ClientRequest request, StatementContext statement)
    {
        var plan = (ModificationPlan)statement.Compiled.Plan;
        if (plan.IsConditional)
        {
            await conditional.ExecuteAsync(request, statement.Compiled, [(plan, statement.Values)], isBatch: false);
            return;
        }

        KeyspaceOf(statement.Compiled);
        Consistencies.OfWrite(request, statement.Compiled.Requirements);
        if (await AppendAsync(request, statement.Compiled, statement.Values, StampOf(request, plan.Table, plan.GivesTimestamp(statement.Values))))
        {
            await (plan.Table.IsCounter && request.Mutations.Count > 0 ? sender.WriteCountersAsync(request, statement.Compiled) : sender.WriteAsync(request, statement.Compiled));
        }
    }

    /// <summary>Adds a statement's writes to the request. Returns false, having sent the error, if a prior read failed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> AppendAsync(ClientRequest request, CompiledStatement compiled, BoundValues values, StampContext stamp)
    {
        var plan = (ModificationPlan)compiled.Plan;
        var keyspace = KeyspaceOf(compiled);
        var givesTimestamp = plan.GivesTimestamp(values);
        LeaderBasedRules.CheckStatement(keyspace, givesTimestamp);
        CqlServices.CheckTimeOfWrite(request.Parameters, plan.Table);
        var now = services.Time.GetUtcNow();
        values.BeginExecution(now);
        List<PartitionRows>? prior = null;
        foreach (var command in PriorReads(request, plan, values, now))
        {
            var requirement = Consistencies.OfRead(request, compiled.Requirements);
            var outcome = await services.Coordinators.Reads.ReadAsync(new ReadRequest(
                keyspace, plan.Table, command, requirement, services.Timeouts.Read, WantReport: false));
            if (!outcome.Outcome.IsSuccess)
            {
                Answer.FailedRead(request, outcome.Outcome, null, compiled.Metadata);
                return false;
            }

            (prior ??= []).AddRange(outcome.Partitions);
        }

        stamp = stamp with { IsLimited = IsLimited(request, compiled, stamp.IsGiven || givesTimestamp) };
        Append(request, plan, values, stamp, (IReadOnlyList<PartitionRows>?)prior ?? []);
        return true;
    }

    /// <summary>
    /// Chooses the write timestamp: the client's, if it sent one and the table uses client timestamps, otherwise this node's. A statement
    /// with USING TIMESTAMP takes none from the clock.
    /// </summary>
    public StampContext StampOf(ClientRequest request, TableSchema? table, bool hasTimestamp)
    {
        var created = new CreationTime(services.Time.GetUtcNow().ToUnixTimeMilliseconds());
        if (request.Parameters.DefaultTimestamp is { } timestamp && (table is null || table.Timestamps == TimestampSource.Client))
        {
            return new StampContext(new WriteTimestamp(timestamp), created)
            {
                NowSeconds = services.NowSecondsOf(request.Parameters),

                // Until the upgrade has ended, a retry through another node must give the same list elements.
                Writer = services.Metadata.Current.FormatLevel >= TimestampLimits.Since ? request.Session.ClientIdHash : 0,
            };
        }

        if (hasTimestamp)
        {
            return new StampContext(new WriteTimestamp(0), created) { NowSeconds = services.NowSecondsOf(request.Parameters) };
        }

        return services.Clock.TryNext(out var stamp)
            ? new StampContext(stamp, created) { IsOfClock = table?.Timestamps == TimestampSource.Server, NowSeconds = services.NowSecondsOf(request.Parameters) }
            : throw new ClientErrorException(ErrorCode.Overloaded, "The clock is waiting for its new ceiling to be written to disk");
    }

    public static KeyspaceSchema KeyspaceOf(Model.Metadata.ClusterMetadata metadata, string name) =>
        metadata.Keyspaces.TryGetValue(name, out var keyspace) ? keyspace : throw ClientErrorException.Invalid($"Keyspace {name} is not a user keyspace: it cannot be written");

    private static KeyspaceSchema KeyspaceOf(CompiledStatement compiled) =>
        compiled.Keyspace ?? throw ClientErrorException.Invalid($"{compiled.Table!.Keyspace} keyspace is not user-modifiable.");

    /// <summary>Whether the client's timestamp decides the order of the write, and this node can tell whether it is plausible.</summary>
    private bool IsLimited(ClientRequest request, CompiledStatement compiled, bool isGiven) =>
        ((ModificationPlan)compiled.Plan).Table is { IsAddWins: false } table && !compiled.Keyspace!.IsLeaderBased
        && (isGiven || (request.Parameters.DefaultTimestamp is not null && table.Timestamps == TimestampSource.Client))
        && !services.AllowsAnyTimestamp && !request.Payload.HasAnyTimestamp
        && services.Metadata.Current.FormatLevel >= TimestampLimits.Since && services.Time.IsConfirmed();

    private IReadOnlyList<ReadCommand> PriorReads(ClientRequest request, ModificationPlan plan, BoundValues values, DateTimeOffset now)
    {
        try
        {
            return plan.PriorReads(values, services.NowSecondsOf(request.Parameters) ?? now.ToUnixTimeSeconds());
        }
        catch (MalformedDataException e)
        {
            throw ClientErrorException.Invalid(e.Message);
        }
    }

    private static void Append(ClientRequest request, ModificationPlan plan, BoundValues values, in StampContext stamp, IReadOnlyList<PartitionRows> prior)
    {
        try
        {
            request.Mutations.RecordTimestamp(stamp);
            plan.AppendTo(request.Mutations, values, stamp, prior);
        }
        catch (MalformedDataException e)
        {
            throw ClientErrorException.Invalid(e.Message);
        }
    }
}
