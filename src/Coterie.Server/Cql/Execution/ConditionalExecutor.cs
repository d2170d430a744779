using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Cql.Plans;
using Coterie.Model.Consistency;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Executes conditional writes. The result rows say whether the write was applied and, if not, hold the current values. They always include
/// column metadata, because the columns depend on the outcome; for the same reason PREPARE reports no result columns.
/// </summary>
internal sealed class ConditionalExecutor(CqlServices services)
{
    private static readonly byte[] Applied = [0, 0, 0, 1, 1];
    private static readonly byte[] NotApplied = [0, 0, 0, 1, 0];

    /// <param name="statements">The statements with their bound values, which must not change during execution.</param>
    public async ValueTask ExecuteAsync(
        ClientRequest request, CompiledStatement compiled, IReadOnlyList<(ModificationPlan Plan, BoundValues Values)> statements, bool isBatch)
    {
        using var turn = await services.Pace.TakeAsync(services.LargeConditional, request.Body.Length);
        var keyspace = ModificationExecutor.KeyspaceOf(compiled.Metadata, statements[0].Plan.Table.Keyspace);
        if (!keyspace.IsLeaderBased)
        {
            CheckLeaderless(keyspace, request.Parameters.Consistency);
        }

        var requirements = isBatch ? services.Compiler.RequirementsOf(keyspace) : compiled.Requirements;
        var requirement = Consistencies.OfWrite(request, requirements);
        foreach (var (plan, values) in statements)
        {
            LeaderBasedRules.CheckStatement(keyspace, plan.GivesTimestamp(values));
            CqlServices.CheckTimeOfWrite(request.Parameters, plan.Table);
            values.BeginExecution(services.Time.GetUtcNow());
        }

        var created = new CreationTime(services.Time.GetUtcNow().ToUnixTimeMilliseconds());
        var write = Invalid(() => new ConditionalWrite(statements, isBatch, created, keyspace.IsLeaderBased, services.NowSecondsOf(request.Parameters)));
        var timestamp = keyspace.IsLeaderBased ? new WriteTimestamp(0) : WriteTimestamp.Unstamped;
        var timeout = services.Timeouts.WriteOf(request.Body.Length);
        var conditional = new ConditionalRequest(
            keyspace, write.Table, write.Read, rows => Invalid(() => Decide(request, write, timestamp, rows)), write.ExpectsNothing,
            timeout)
        {
            SerialRequirement = Consistencies.OfSerial(request, requirements),
            Requirement = requirement,

            // Rows that are not read may have been written after the time that a slow clock shows.
            ClientTimestamp = write is { Table.Timestamps: TimestampSource.Client, ReadsAllThatItWrites: true }
                ? request.Parameters.DefaultTimestamp
                : null,
        };
        var outcome = await services.Coordinators.ConditionalWrites.WriteAsync(conditional);
        request.Trace?.Note(outcome.IsApplied ? "The condition holds, and everything is written" : "Nothing is written");
        if (!outcome.Outcome.IsSuccess)
        {
            // LOCAL_SERIAL can be unavailable where the write's own level is not, so the error must name it.
            var lacksLocal = !keyspace.IsLeaderBased && outcome.Outcome.Result == RequestResult.Unavailable
                && conditional.SerialRequirement.Scope == RequirementScope.LocalDatacenter;
            var failure = new WriteFailure(outcome.Outcome, WriteType.CompareAndSet, null);
            Answer.FailedWrite(request, failure, compiled.Metadata, lacksLocal ? ConsistencyLevel.LocalSerial : null);
            return;
        }

        IReadOnlyList<PartitionRows> beside = [];
        if (!outcome.IsApplied && write.ReadForResult is { } command)
        {
            var read = await services.Coordinators.Reads.ReadAsync(new ReadRequest(
                keyspace, write.Table, command, requirements[(int)ConsistencyLevel.Quorum], services.Timeouts.Read, WantReport: false));
            if (!read.Outcome.IsSuccess)
            {
                Answer.FailedRead(request, read.Outcome, null, compiled.Metadata);
                return;
            }

            beside = read.Partitions;
        }

        AnswerRows(request, write, outcome, beside);
    }

    /// <summary>Rejects EACH_QUORUM with SimpleStrategy. Cassandra refuses that for conditional writes, though not for other writes.</summary>
    private static void CheckLeaderless(KeyspaceSchema keyspace, ConsistencyLevel level)
    {
        if (level == ConsistencyLevel.EachQuorum && keyspace.Replication is SimpleStrategy)
        {
            throw ClientErrorException.Invalid("Consistency level EACH_QUORUM is not compatible with SimpleStrategy, which ignores data centres");
        }
    }

    /// <summary>Evaluates the condition against the rows. Returns the encoded mutation, or null if the condition fails.</summary>
    /// <param name="timestamp">A placeholder: the leader or Paxos proposer assigns the final timestamp.</param>
    private ReadOnlyMemory<byte>? Decide(ClientRequest request, ConditionalWrite write, WriteTimestamp timestamp, IReadOnlyList<PartitionRows> rows)
    {
        request.Mutations.Clear();
        if (!write.TryAppendTo(request.Mutations, new StampContext(timestamp, write.Now) { NowSeconds = services.NowSecondsOf(request.Parameters) }, rows))
        {
            return null;
        }

        return request.Mutations.Count > 0 ? request.Mutations.Encoded(0) : ReadOnlyMemory<byte>.Empty;
    }

    private static void AnswerRows(ClientRequest request, ConditionalWrite write, in ConditionalOutcome outcome, IReadOnlyList<PartitionRows> beside)
    {
        var count = outcome.IsApplied ? 0 : write.ShowRefusal(outcome.Rows, beside, request.Rows);
        var columns = count > 0 ? ColumnSpecs.Of(write.Columns) : ColumnSpecs.Of([ConditionalWrite.AppliedOf(write.Table)]);
        if (count == 0)
        {
            request.Rows.Write(outcome.IsApplied ? Applied : NotApplied);
        }

        Answer.Begin(request);
        RowsMessage.Write(request.Response, columns, skipsMetadata: false, [], Math.Max(count, 1), request.Rows.Written);
        Answer.End(request, Opcode.Result);
    }

    /// <summary>Reports a malformed bound value as an Invalid error instead of a protocol error.</summary>
    private static T Invalid<T>(Func<T> evaluate)
    {
        try
        {
            return evaluate();
        }
        catch (MalformedDataException e)
        {
            throw ClientErrorException.Invalid(e.Message);
        }
    }
}
