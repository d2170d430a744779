using System.Runtime.CompilerServices;
using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Writes the mutations that a request has put together, and answers it. What this node's clock has stamped, while a replica had a greater stamp of a node's clock, is stamped again
/// above that and written once more before the client hears of it: of two writes at QUORUM the later one wins, whatever the clocks say.
/// </summary>
internal sealed class MutationSender(CqlServices services)
{
    private const int ReadsAtOnce = 128;

    /// <summary>Writes every mutation of the request, all at once, and answers when each has been or has failed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WriteAsync(ClientRequest request, CompiledStatement compiled)
    {
        var outcome = await (request.Mutations.Count == 1 ? services.Coordinators.Writes.WriteAsync(RequestOf(request, compiled, 0)) : WriteAllAsync(request, compiled));
        outcome = await ExceedNewerAsync(outcome, request, compiled, static (self, request, compiled) => self.WriteAllAsync(request, compiled));
        Finish(request, outcome, request.Mutations.Count > 1 ? WriteType.UnloggedBatch : WriteType.Simple, compiled);
    }

    /// <summary>
    /// Counts what the request adds to counters, and then deletes what it deletes, which is later and stands. What was added is not sent again, whatever becomes of the rest.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WriteCountersAsync(ClientRequest request, CompiledStatement compiled)
    {
        if (request.Parameters.Consistency == ConsistencyLevel.Any)
        {
            throw ClientErrorException.Invalid($"Consistency level ANY is not supported for counter table {request.Mutations.Table(0).Name}: a counter update cannot be stored as a hint");
        }

        var outcome = await WriteSomeAsync(request, compiled, increments: true);
        if (outcome.Outcome.IsSuccess)
        {
            var hasCounted = outcome.Outcome.Required > 0;
            outcome = await WriteSomeAsync(request, compiled, increments: false);
            outcome = await ExceedNewerAsync(
                outcome, request, compiled, static (self, request, compiled) => self.WriteSomeAsync(request, compiled, increments: false));
            outcome = hasCounted ? outcome.WithoutPromise : outcome;
        }

        Finish(request, outcome, WriteType.Counter, compiled);
    }

    /// <summary>Writes the mutations of a logged batch, all of which will be applied if any is.</summary>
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
            : (JointOutcome.Of(batch.Outcomes), WriteType.Batch);
    }

    private async ValueTask<WriteOutcome> WriteAllAsync(ClientRequest request, CompiledStatement compiled) =>
        JointOutcome.Of(await services.Coordinators.Writes.WriteAllAsync(RequestsOf(request, compiled)));

    /// <summary>Those that add to counters, or the others.</summary>
    private async ValueTask<WriteOutcome> WriteSomeAsync(ClientRequest request, CompiledStatement compiled, bool increments)
    {
        var some = new List<WriteRequest>(1);
        for (var i = 0; i < request.Mutations.Count; i++)
        {
            if (request.Mutations.IsIncrement(i) == increments)
            {
                some.Add(RequestOf(request, compiled, i));
            }
        }

        return some is [var only] ? await services.Coordinators.Writes.WriteAsync(only) : JointOutcome.Of(await services.Coordinators.Writes.WriteAllAsync(some));
    }

    /// <summary>If a replica had a newer node-assigned timestamp, moves the mutations above it and writes them once more.</summary>
    private async ValueTask<WriteOutcome> ExceedNewerAsync(
        WriteOutcome first, ClientRequest request, CompiledStatement compiled, Func<MutationSender, ClientRequest, CompiledStatement, ValueTask<WriteOutcome>> write) =>
        first.NewerStamp is not { } newer ? first : await StampAboveAsync(newer, first, request, compiled) ?? (await write(this, request, compiled)).WithoutPromise;

    /// <summary>
    /// Shifts all mutations by the same amount, so that the request stays newer or older than another write as a whole. Only a timestamp that is far ahead stays in the partitions that have it.
    /// </summary>
    /// <param name="first">The outcome of the write with its first timestamp, which has been applied.</param>
    /// <returns>Null: the mutations must be written again. Otherwise the request's outcome.</returns>
    private async Task<WriteOutcome?> StampAboveAsync(WriteTimestamp bound, WriteOutcome first, ClientRequest request, CompiledStatement compiled)
    {
        var (stored, stamp, writes) = (new StoredTimestamps(services.Coordinators.Reads, services.Time), request.Mutations.ClockStamp!.Value, RequestsOf(request, compiled));
        var newest = new List<WriteTimestamp?>(writes.Length);
        foreach (var some in writes.Chunk(ReadsAtOnce))
        {
            newest.AddRange(stored.IsFarAhead(bound)
                ? await Task.WhenAll(some.Select(async write => write.IsIncrement ? stamp : await stored.NewestUnderAsync(write, bound)))
                : some.Select(_ => (WriteTimestamp?)bound));
            if (newest.TakeLast(some.Length).Contains(null))
            {
                return first with { Outcome = first.Outcome with { Result = RequestResult.Timeout } };
            }
        }

        // What was read includes this write itself.
        var newer = newest.ConvertAll(one => one == bound || one!.Value.CompareTo(stamp) > 0 ? one : null);
        var common = newer.Where(one => one is { } near && !stored.IsFarAhead(near)).Max();
        for (var i = 0; i < writes.Length; i++)
        {
            if ((newer[i] is { } own && stored.IsFarAhead(own) ? own : common) is { } above)
            {
                request.Mutations.Postpone(i, stamp.MovedAbove(above).Microseconds - stamp.Microseconds);
                services.Clock.Observe(stamp.MovedAbove(above));
            }
        }

        return newer.TrueForAll(static one => one is null) ? first : null;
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
            Consistencies.OfWrite(request, isOfStatement ? compiled.Requirements : Requirements.Of(keyspace, services.LocalDatacenter)),
            services.Timeouts.WriteOf(request.Mutations.Encoded(index).Length),
            request.WantsVote)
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
            Answer.Void(request, outcome.Vote, compiled.Metadata);
        }
        else
        {
            Answer.FailedWrite(request, new WriteFailure(outcome.Outcome, type, outcome.Vote), compiled.Metadata);
        }
    }
}
