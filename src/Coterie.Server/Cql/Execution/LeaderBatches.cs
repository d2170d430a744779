using Coterie.Cluster.Metadata.View;
using Coterie.Coordinator;
using Coterie.Cql.Plans;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Mutations;
using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Dynamo.Execution;
using Coterie.Server.Dynamo.Transactions;
using Coterie.Server.Services;

namespace Coterie.Server.Cql.Execution;

/// <summary>Writes a logged batch across leader-based partitions with the DynamoDB transaction protocol: write a record, take write intents, verify them,
/// commit, apply. CQL has no conflict error, so a batch waits for a conflicting batch. To avoid deadlock, a batch first releases its intents on keys that sort
/// after the one that it waits for.</summary>
internal sealed class LeaderBatches(ExecutionServices services, ItemParts items)
{
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(32));

    /// <returns>
    /// Null on success, and Unavailable if replicas were missing before the commit. A timeout has the type <c>Batch</c> if the batch
    /// committed but is not fully applied, and <c>BatchLog</c> if it is not known to have committed.
    /// </returns>
    public async Task<WriteFailure?> WriteAsync(MutationSet mutations)
    {
        var (began, attempt, hasRecord) = (services.Time.GetTimestamp(), services.Cluster.Ids.NextGuid(), false);
        var failure = Failure(RequestResult.Timeout, WriteType.BatchLog);
        var parts = PartsOf(mutations, attempt);
        var maxWait = services.Timeouts.WriteOf(parts.Sum(static part => part.Intent.Mutation.Length));
        try
        {
            var records = await items.Tables.RecordsOfAsync(parts[0].Intent.Keyspace);
            var record = new TransactionRecord(
                TransactionRecord.NameOf(attempt),
                attempt,
                TransactionState.Pending,
                default,
                items.Rows.NowSeconds + (long)Math.Ceiling(2 * maxWait.TotalSeconds),
                [.. parts.Select(static part => (part.Partition.Table.StorageId, TransactionRecord.KeyOfPartition(part.Partition.Key)))]);
            await items.Writer.TryPutBlind(records, TransactionRecord.KeyOf(records, record.Name), record.ToItem())!;
            hasRecord = true;
            var held = await HoldAsync(parts, () => services.Time.GetElapsedTime(began) < maxWait);
            failure = held == RequestResult.Unavailable ? Failure(held, WriteType.BatchLog) : failure;
            if (held != RequestResult.Success
                || await items.Intents.DecideAsync(records, record, TransactionState.Committed) is not { HasCommitted: true })
            {
                await items.Intents.FinishAsync(records, record with { State = TransactionState.Aborted });
                return failure;
            }

            failure = Failure(RequestResult.Timeout, WriteType.Batch);
            await items.Intents.FinishAsync(records, record with { State = TransactionState.Committed });
            return null;
        }
        catch (DynamoException e) when (e.Type is DynamoException.ValidationType or DynamoException.LimitType)
        {
            throw ClientErrorException.Invalid(e.Message);
        }
        catch (Exception e) when (!hasRecord && e is DynamoException { Status: 503 } or MetadataUnavailableException)
        {
            return Failure(RequestResult.Unavailable, WriteType.BatchLog);
        }
        catch (Exception e) when (e is DynamoException or MetadataUnavailableException)
        {
            // Any node that finds the record overdue will finish the batch.
            return failure;
        }
    }

    private static WriteFailure Failure(RequestResult result, WriteType type) =>
        new(new RequestOutcome(result, Required: 1, Answered: 0, Failed: 0, DataPresent: false), type, null);

    private List<Part> PartsOf(MutationSet mutations, Guid attempt)
    {
        var metadata = services.Metadata.Current;
        var parts = Enumerable.Range(0, mutations.Count).Select(i => new Part(
            new HeldPartition(ModificationExecutor.KeyspaceOf(metadata, mutations.Table(i).Keyspace), mutations.Table(i), new MutationReader(mutations.Encoded(i).Span).PartitionKey.ToArray()),
            new PartitionIntent(mutations.Table(0).Keyspace, attempt, mutations.Encoded(i)))).ToList();
        parts.Sort(static (left, right) => left.Partition.Table.StorageId.Value.CompareTo(right.Partition.Table.StorageId.Value) is var byTable and not 0
            ? byTable
            : left.Partition.Key.Span.SequenceCompareTo(right.Partition.Key.Span));
        return parts;
    }

    /// <summary>Takes all partitions' write intents; succeeds once all are held at once. Retakes any intent that a partition DELETE removed.</summary>
    private async Task<RequestResult> HoldAsync(List<Part> parts, Func<bool> hasTime)
    {
        try
        {
            for (var held = 0; hasTime();)
            {
                var holders = await Task.WhenAll(parts.Skip(held).Select(async part => (PartitionIntent?)await items.Partitions.TakeAsync(part.Partition, part.Intent)));
                if (Array.TrueForAll(holders, IsOwn))
                {
                    (held, holders) = (0, await Task.WhenAll(parts.Select(part => items.Partitions.ReadAsync(part.Partition))));
                }

                if (Array.FindIndex(holders, holder => !IsOwn(holder)) is not (>= 0 and var first))
                {
                    return RequestResult.Success;
                }

                await Task.WhenAll(parts.Skip(held).Zip(holders).Skip(first)
                    .Where(one => IsOwn(one.Second))
                    .Select(one => items.Partitions.ReleaseAsync(one.First.Partition, one.First.Intent.Attempt, hasCommitted: false)));
                held += first;
                held += await WaitForAsync(parts[held], hasTime) ? 1 : 0;
            }
        }
        catch (DynamoException e) when (e.IsTransient)
        {
            return e.Status == 503 ? RequestResult.Unavailable : RequestResult.Timeout;
        }

        return RequestResult.Timeout;

        bool IsOwn(PartitionIntent? holder) => holder?.Attempt == parts[0].Intent.Attempt;
    }

    /// <summary>Takes a partition's write intent, waiting until the batch that holds it is decided or overdue. Returns false on timeout.</summary>
    private async Task<bool> WaitForAsync(Part part, Func<bool> hasTime)
    {
        for (var attempts = 0; hasTime(); attempts++)
        {
            var holder = await items.Partitions.TakeAsync(part.Partition, part.Intent);
            if (holder.Attempt == part.Intent.Attempt)
            {
                return true;
            }

            await (await OutcomeAsync(holder) is { } hasCommitted
                ? items.Partitions.ReleaseAsync(part.Partition, holder.Attempt, hasCommitted)
                : Task.Delay(Backoff.After(attempts), services.Time, services.Stopping));
        }

        return false;
    }

    /// <summary>Whether the intent's transaction committed. Null if it is still in progress.</summary>
    private async Task<bool?> OutcomeAsync(PartitionIntent holder)
    {
        try
        {
            return await items.Intents.HasCommittedAsync(await items.Tables.RecordsOfAsync(holder.Keyspace), TransactionRecord.NameOf(holder.Attempt), holder.Attempt);
        }
        catch (DynamoException e) when (e.Type == DynamoException.NotFoundType)
        {
            // The transaction record was dropped with its keyspace.
            return false;
        }
    }

    private sealed record Part(HeldPartition Partition, PartitionIntent Intent);
}
