using System.Runtime.CompilerServices;
using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Time;
using Coterie.Server.Connections;
using Coterie.Server.Errors;
using Coterie.Server.Prepared;

namespace Coterie.Server.Execution;

/// <summary>
/// Writes the mutations that a request has put together, and answers it. What this node's clock has stamped, while a replica had a greater stamp of a node's clock, is stamped again
/// above that and written once more before the client hears of it: of two writes at QUORUM the later one wins, whatever the clocks say.
/// </summary>
internal sealed class MutationSender(ExecutionServices services)
{
    /// <summary>Writes every mutation of the request, all at once, and answers when each has been or has failed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WriteAsync(ClientRequest request, CompiledStatement compiled)
    {
        var isSingle = request.Mutations.Count == 1;
        var outcome = await (isSingle ? services.Writes.WriteAsync(RequestOf(request, compiled, 0)) : WriteAllAsync(request, compiled));
        if (isSingle && !outcome.Outcome.IsSuccess)
        {
            outcome = await services.Retry.AfterAsync(outcome, RequestOf(request, compiled, 0));
        }

        if (outcome.NewerStamp is { } newer && await TryStampAboveAsync(newer, request, compiled))
        {
            // Its first stamp has been applied.
            outcome = (await WriteAllAsync(request, compiled)).WithoutPromise;
        }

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
            if (outcome.NewerStamp is { } newer && await TryStampAboveAsync(newer, request, compiled))
            {
                outcome = (await WriteSomeAsync(request, compiled, increments: false)).WithoutPromise;
            }

            outcome = hasCounted ? outcome.WithoutPromise : outcome;
        }

        Finish(request, outcome, WriteType.Counter, compiled);
    }

    /// <summary>Writes the mutations of a logged batch, all of which will be applied if any is.</summary>
    public async ValueTask WriteLoggedAsync(ClientRequest request, CompiledStatement compiled)
    {
        var (outcome, type) = await TryWriteLoggedAsync(request, compiled);
        if (outcome.NewerStamp is { } newer && await TryStampAboveAsync(newer, request, compiled))
        {
            outcome = (await TryWriteLoggedAsync(request, compiled)).Outcome.WithoutPromise;
        }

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
        JointOutcome.Of(await services.Retry.WriteAllAsync(RequestsOf(request, compiled)));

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

        return some is [var only] ? await services.Retry.WriteAsync(only) : JointOutcome.Of(await services.Retry.WriteAllAsync(some));
    }

    /// <summary>Shifts all mutations by the same amount, so that the request stays newer or older than another write as a whole. False: they have already won.</summary>
    private async Task<bool> TryStampAboveAsync(WriteTimestamp bound, ClientRequest request, CompiledStatement compiled)
    {
        var writes = RequestsOf(request, compiled).Where(static write => !write.IsIncrement);
        if ((await Task.WhenAll(writes.Select(write => services.StoredTimestamps.NewerThanAsync(write, bound)))).Max() is not { } newer)
        {
            return false;
        }

        var stamp = request.Mutations.ClockStamp!.Value;
        request.Mutations.Postpone(stamp.MovedAbove(newer).Microseconds - stamp.Microseconds);
        services.Clock.Observe(request.Mutations.ClockStamp.Value);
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
