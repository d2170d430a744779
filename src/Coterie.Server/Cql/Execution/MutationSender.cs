using System.Runtime.CompilerServices;
using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>Sends a request's mutations to the replicas and answers the client. If this node assigned the timestamp and a replica has a newer node-assigned
/// timestamp, the write is repeated with a higher timestamp before the response is sent. So of two QUORUM writes the later one wins, regardless of clock
/// skew.</summary>
internal sealed class MutationSender(CqlServices services)
{
    private const int ReadsAtOnce = 128;

    /// <summary>Writes all of the request's mutations in parallel, and responds when each has succeeded or failed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WriteAsync(ClientRequest request, CompiledStatement compiled)
    {
        var outcome = await (request.Mutations.Count == 1 ? services.Coordinators.Writes.WriteAsync(RequestOf(request, compiled, 0)) : WriteAllAsync(request, compiled));
        outcome = await ExceedNewerAsync(outcome, request, compiled, static (self, request, compiled) => self.WriteAllAsync(request, compiled));
        Finish(request, outcome, request.Mutations.Count > 1 ? WriteType.UnloggedBatch : WriteType.Simple, compiled);
    }

    /// <summary>
    /// Applies the request's deletions of counters, then its increments, which are never resent. A batch has lost the increments that its
    /// later statements delete (<see cref="Coterie.Cql.Plans.MutationSet"/>).
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WriteCountersAsync(ClientRequest request, CompiledStatement compiled)
    {
        if (request.Parameters.Consistency == ConsistencyLevel.Any)
        {
            throw ClientErrorException.Invalid($"Consistency level ANY is not supported for counter table {request.Mutations.Table(0).Name}: a counter update cannot be stored as a hint");
        }

        var outcome = await DeleteCountersAsync(request, compiled);
        outcome = await ExceedNewerAsync(
            outcome, request, compiled, static (self, request, compiled) => self.DeleteCountersAsync(request, compiled));
        if (outcome.Outcome.IsSuccess)
        {
            var hasDeleted = outcome.Outcome.Required > 0;
            var counted = await WriteSomeAsync(CounterRequestsOf(request, compiled, increments: true));
            outcome = counted.Outcome.IsSuccess ? outcome : hasDeleted ? counted.AsPossiblyApplied : counted;
        }

        Finish(request, outcome, WriteType.Counter, compiled);
    }

    /// <summary>Writes a logged batch: if any of its mutations is applied, all eventually are.</summary>
    public async ValueTask WriteLoggedAsync(ClientRequest request, CompiledStatement compiled)
    {
        var (outcome, type) = await TryWriteLoggedAsync(request, compiled);
        outcome = await ExceedNewerAsync(
            outcome, request, compiled, static async (self, request, compiled) => (await self.TryWriteLoggedAsync(request, compiled)).Outcome);
        Finish(request, outcome, type, compiled);
    }

    private async ValueTask<(WriteOutcome Outcome, WriteType Type)> TryWriteLoggedAsync(ClientRequest request, CompiledStatement compiled)
    {
        var batch = await services.Batches.WriteAsync(RequestsOf(request, compiled), services.Timeouts.Write);
        return batch.Stored == false
            ? (new WriteOutcome(new RequestOutcome(RequestResult.Timeout, 1, 0, 0, DataPresent: false), null), WriteType.BatchLog)
            : (CombinedOutcome.Of(batch.Outcomes), WriteType.Batch);
    }

    private async ValueTask<WriteOutcome> WriteAllAsync(ClientRequest request, CompiledStatement compiled) =>
        CombinedOutcome.Of(await services.Coordinators.Writes.WriteAllAsync(RequestsOf(request, compiled)));

    /// <summary>
    /// A deletion at a local level first tries to reach a quorum in each region. It would otherwise remove the increments that follow it
    /// in another region before it has arrived there.
    /// </summary>
    private async ValueTask<WriteOutcome> DeleteCountersAsync(ClientRequest request, CompiledStatement compiled)
    {
        var deletions = CounterRequestsOf(request, compiled, increments: false);
        if (!deletions.Exists(static one => one is
            {
                Requirement.Scope: RequirementScope.LocalDatacenter,
                Keyspace.Replication: NetworkTopologyStrategy { ReplicationFactors.Count: > 1 },
            }))
        {
            return await WriteSomeAsync(deletions);
        }

        var each = compiled.Requirements[(int)ConsistencyLevel.EachQuorum];
        var everywhere = await WriteSomeAsync(deletions.ConvertAll(one => one with { Requirement = each, Timeout = one.Timeout / 2 }));
        return everywhere.Outcome.IsSuccess ? everywhere
            : everywhere.Outcome.Result == RequestResult.Unavailable ? await WriteSomeAsync(deletions)
            : (await WriteSomeAsync(deletions.ConvertAll(static one => one with { Timeout = one.Timeout / 2 }))).AsPossiblyApplied;
    }

    /// <summary>Either only the counter increments, or only the other mutations.</summary>
    private List<WriteRequest> CounterRequestsOf(ClientRequest request, CompiledStatement compiled, bool increments)
    {
        var some = new List<WriteRequest>();
        for (var i = 0; i < request.Mutations.Count; i++)
        {
            // Later deletions of the batch may have removed all increments of a partition.
            if (request.Mutations.IsIncrement(i) == increments && new MutationReader(request.Mutations.Encoded(i).Span).MoveNext())
            {
                some.Add(RequestOf(request, compiled, i));
            }
        }

        return some;
    }

    private async ValueTask<WriteOutcome> WriteSomeAsync(List<WriteRequest> some) => some is [var only]
        ? await services.Coordinators.Writes.WriteAsync(only)
        : CombinedOutcome.Of(await services.Coordinators.Writes.WriteAllAsync(some));

    /// <summary>If a replica had a newer node-assigned timestamp, moves the mutations above it and writes them once more.</summary>
    private async ValueTask<WriteOutcome> ExceedNewerAsync(
        WriteOutcome first, ClientRequest request, CompiledStatement compiled, Func<MutationSender, ClientRequest, CompiledStatement, ValueTask<WriteOutcome>> write) =>
        first.NewerStamp is not { } newer ? first
        : await TryStampAboveAsync(newer, request, compiled) ? (await write(this, request, compiled)).AsPossiblyApplied
        : first with { Outcome = first.Outcome with { Result = RequestResult.Timeout } };

    /// <summary>Raises all mutations' timestamps by the same amount, so that the request as a whole stays newer or older than any other write. As an exception,
    /// a stored timestamp far in the future raises only the mutation of the partition that has it.</summary>
    /// <returns>False if the stored timestamps were needed and could not be read.</returns>
    private async Task<bool> TryStampAboveAsync(WriteTimestamp bound, ClientRequest request, CompiledStatement compiled)
    {
        var (stored, stamp, writes) = (new StoredTimestamps(services.Coordinators.Reads, services.Time), request.Mutations.ClockStamp!.Value, RequestsOf(request, compiled));
        var newest = new List<WriteTimestamp?>(writes.Length);
        foreach (var some in writes.Chunk(ReadsAtOnce))
        {
            newest.AddRange(await Task.WhenAll(some.Select(write => stored.ToExceedAsync(write, bound, stamp))));
            if (newest.TakeLast(some.Length).Contains(null))
            {
                return false;
            }
        }

        var overwritten = newest.ConvertAll(static one => one!.Value);
        var common = overwritten.Where(one => !stored.IsFarAhead(one)).Append(stamp).Max();
        for (var i = 0; i < writes.Length; i++)
        {
            var above = stamp.MovedAbove(stored.IsFarAhead(overwritten[i]) ? overwritten[i] : common);
            request.Mutations.Postpone(i, above.Microseconds - stamp.Microseconds);
        }

        return true;
    }

    private WriteRequest[] RequestsOf(ClientRequest request, CompiledStatement compiled)
    {
        var writes = new WriteRequest[request.Mutations.Count];
        for (var i = 0; i < writes.Length; i++)
        {
            writes[i] = RequestOf(request, compiled, i);
        }

        return writes;
    }

    private WriteRequest RequestOf(ClientRequest request, CompiledStatement compiled, int index)
    {
        var table = request.Mutations.Table(index);
        var isOfStatement = compiled.Keyspace?.Name == table.Keyspace;
        var keyspace = isOfStatement ? compiled.Keyspace! : ModificationExecutor.KeyspaceOf(compiled.Metadata, table.Keyspace);
        return new WriteRequest(
            keyspace,
            table,
            request.Mutations.Token(index),
            request.Mutations.Encoded(index),
            Consistencies.OfWrite(request, isOfStatement ? compiled.Requirements : services.Compiler.RequirementsOf(keyspace)),
            services.Timeouts.WriteOf(request.Mutations.Encoded(index).Length),
            request.WantsReport)
        {
            IsStampedByClock = request.Mutations.ClockStamp is not null,
            IsIncrement = request.Mutations.IsIncrement(index),
            IncrementId = request.Payload.Id,
        };
    }

    private static void Finish(ClientRequest request, in WriteOutcome outcome, WriteType type, CompiledStatement compiled)
    {
        if (outcome.Outcome.IsSuccess)
        {
            Answer.Void(request, outcome.Report, compiled.Metadata);
        }
        else
        {
            Answer.FailedWrite(request, new WriteFailure(outcome.Outcome, type, outcome.Report), compiled.Metadata);
        }
    }
}
