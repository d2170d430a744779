using Coterie.Dynamo;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Transactions;

/// <summary>Executes TransactWriteItems and TransactGetItems. A single-partition write without a client token is one compare-and-set. Any other write
/// transaction stores a record, places write intents, verifies them, commits in the record, then writes the items. See
/// docs/decisions/0026-dynamodb.md.</summary>
internal sealed class ItemTransactions(ExecutionServices services, ItemTables tables, ItemRows rows, ItemWriter writer, ItemIntents intents)
{
    public async Task WriteAsync(TransactWritePlan plan)
    {
        var partitions = Partition.AllOf([.. plan.Actions.Select(static action => (action.Table, action.Key))]);
        if (plan.Token is { } token && partitions[0].Table.Mode == TableMode.Regional)
        {
            await WriteRegionalAsync(plan, partitions, token);
            return;
        }

        if (plan.Token is null && partitions.Count == 1)
        {
            try
            {
                await ApplyAsync(plan, partitions, record: null);
                return;
            }
            catch (DynamoException e) when (e.Type == DynamoException.ValidationType && partitions[0].Table.Definition.OpenStream is not null)
            {
                // The stream's records are too large for one write. Write intents can be applied a few at a time.
            }
        }

        var (records, attempt) = (await tables.RecordsOfAsync(plan.Actions[0].Table.Keyspace.Name), services.Cluster.Ids.NextGuid());
        var due = rows.NowSeconds + (long)Math.Ceiling(2 * services.Timeouts.Write.TotalSeconds);
        var record = new TransactionRecord(
            plan.Token ?? TransactionRecord.NameOf(attempt), attempt, TransactionState.Pending, plan.Request, due,
            [.. plan.Actions.Select(static action => (action.Table.Schema.StorageId, action.Key.Attributes))]);
        if (!await BeginAsync(records, record))
        {
            return;
        }

        try
        {
            await ApplyAsync(plan, partitions, record);
            await CheckStillHeldAsync(partitions, attempt, plan.Actions.Length);
        }
        catch (DynamoException)
        {
            await AbortAsync(records, record);
            throw;
        }

        // Only this call can commit the transaction, so if the record is missing, another node has aborted the transaction.
        if (await intents.DecideAsync(records, record, TransactionState.Committed) is not { HasCommitted: true })
        {
            await AbortAsync(records, record);
            throw DynamoException.Cancelled([.. plan.Actions.Select(static _ => DynamoException.Conflict())]);
        }

        await FinishCommittedAsync(records, record with { State = TransactionState.Committed });
    }

    /// <summary>Reads the items twice. If no version changed, they form a consistent snapshot at a moment between the reads.</summary>
    public async Task<Item?[]> GetAsync(TransactGetPlan plan)
    {
        var partitions = Partition.AllOf([.. plan.Reads.Select(static read => (read.Table, read.Key))]);
        var first = new ItemRow[plan.Reads.Length];
        await Task.WhenAll(partitions.Select(async partition => partition.CopyTo(first, await WithoutIntentsAsync(partition, () => rows.ReadLinearizableAsync(partition.Table, partition.Keys)))));
        var second = partitions.Count == 1 ? first : await ReadAllAsync(partitions, first.Length);
        CancelIfAny([.. first.Zip(second, static (one, other) => one.Stored.Intent is null && one.Version == other.Version ? null : DynamoException.Conflict())]);
        return Array.ConvertAll(first, static row => row.Stored.Item);
    }

    /// <summary>
    /// Writes one partition of a regional table at most once for its token, in this data centre. It places no write intents, which two
    /// data centres could resolve differently. So if the outcome is unknown, the token stays in progress until it expires.
    /// </summary>
    private async Task WriteRegionalAsync(TransactWritePlan plan, List<Partition> partition, string token)
    {
        var records = (await tables.RecordsOfAsync(partition[0].Table.Keyspace.Name)).AsRegional();
        var name = TransactionRecord.NameOf(token, services.LocalDatacenter);
        var due = rows.NowSeconds + ItemIntents.TokenSeconds;
        var record = new TransactionRecord(name, services.Cluster.Ids.NextGuid(), TransactionState.Pending, plan.Request, due, []);
        if (!await BeginAsync(records, record))
        {
            return;
        }

        try
        {
            await ApplyAsync(plan, partition, record: null);
        }
        catch (DynamoException e) when (e.IsRefusal || !e.IsTransient)
        {
            await AbortAsync(records, record);
            throw;
        }

        await TryFinishAsync(records, record with { State = TransactionState.Committed });
    }

    /// <summary>Writes the transaction record. Returns false if the same request has already committed under this token.</summary>
    private async Task<bool> BeginAsync(DynamoTable records, TransactionRecord record)
    {
        for (var attempt = 0; attempt < ItemIntents.ConflictsMax; attempt++)
        {
            TransactionRecord? earlier = null;
            await writer.ChangeAsync(
                records,
                TransactionRecord.KeyOf(records, record.Name),
                row => (earlier = TransactionRecord.Of(row.Stored.Item)) is null ? new StoredItem(record.ToItem()) : null,
                expectsNothing: true);
            if (earlier is null)
            {
                return true;
            }

            var isOver = earlier.State == TransactionState.Aborted
                || (earlier.State != TransactionState.Committed && intents.IsOverdue(earlier));
            if (isOver)
            {
                await intents.EndAsync(records, earlier);
                continue;
            }

            if (!earlier.Request.Span.SequenceEqual(record.Request.Span))
            {
                throw new DynamoException("IdempotentParameterMismatchException", "Specified idempotent token was used with different request parameters within the idempotency window");
            }

            if (!earlier.HasCommitted)
            {
                break;
            }

            await (earlier.State == TransactionState.Committed ? FinishCommittedAsync(records, earlier) : Task.CompletedTask);
            return false;
        }

        throw new DynamoException("TransactionInProgressException", "A transaction with this ClientRequestToken is in progress");
    }

    /// <summary>Writes a committed transaction's items. If that fails, another node does it later, so no error is a refusal.</summary>
    private async Task FinishCommittedAsync(DynamoTable records, TransactionRecord record)
    {
        try
        {
            await intents.FinishAsync(records, record);
        }
        catch (DynamoException e) when (e.IsRefusal)
        {
            throw e.AsPossiblyApplied();
        }
    }

    /// <summary>Applies the actions atomically within each partition.</summary>
    /// <param name="record">The transaction to place write intents for. Null to write the items directly.</param>
    private async Task ApplyAsync(TransactWritePlan plan, List<Partition> partitions, TransactionRecord? record)
    {
        var reasons = new DynamoException?[plan.Actions.Length];
        await Task.WhenAll(partitions.Select(partition => WithoutIntentsAsync(partition, async () =>
        {
            ItemRow[] seen = [];
            var expectsNothing = partition.Places.TrueForAll(place => plan.Actions[place].ExpectsNothing);
            await writer.ChangeAsync(partition.Table, partition.Keys, found => Decide(partition, seen = found), expectsNothing);
            return seen;
        })));
        CancelIfAny(reasons);

        StoredItem?[] Decide(Partition partition, ItemRow[] found)
        {
            var next = new StoredItem?[found.Length];
            foreach (var (i, place) in partition.Places.Index())
            {
                (next[i], reasons[place]) = Apply(plan.Actions[place], found[i].Stored, record);
            }

            return partition.Places.Exists(place => reasons[place] is not null) ? new StoredItem?[found.Length] : next;
        }
    }

    private static (StoredItem? Next, DynamoException? Reason) Apply(ItemAction action, StoredItem there, TransactionRecord? record)
    {
        try
        {
            var writes = action.Kind != ActionKind.Check;
            var after = there.Intent is null ? action.Apply(there.Item) : throw DynamoException.Conflict();
            return (record is not null ? there with { Intent = new ItemIntent(record.Name, record.Attempt, writes, writes ? after : null) } : writes ? new StoredItem(after) : null, null);
        }
        catch (DynamoException reason)
        {
            return (null, reason);
        }
    }

    /// <summary>Verifies that the transaction still has all its write intents. An unconditional put or delete overwrites an intent without checking. Such a
    /// write counts as later than the transaction, which is valid only if the transaction held all its intents before the write.</summary>
    private async Task CheckStillHeldAsync(List<Partition> partitions, Guid attempt, int count)
    {
        if (partitions.Count > 1)
        {
            CancelIfAny(Array.ConvertAll(await ReadAllAsync(partitions, count), row => row.Stored.Intent?.Attempt == attempt ? null : DynamoException.Conflict()));
        }
    }

    /// <summary>
    /// Aborts without recording a decision, which is safe because only the node that began a transaction can commit it. Intents that cannot
    /// be released now are released when the record is overdue.
    /// </summary>
    private Task AbortAsync(DynamoTable records, TransactionRecord record) =>
        TryFinishAsync(records, record with { State = TransactionState.Aborted });

    private async Task TryFinishAsync(DynamoTable records, TransactionRecord record)
    {
        try
        {
            await intents.FinishAsync(records, record);
        }
        catch (DynamoException e) when (e.IsTransient)
        {
        }
    }

    /// <summary>Runs a step, and repeats it if all the write intents that it found could be resolved.</summary>
    /// <returns>The rows that the last run found.</returns>
    private async Task<ItemRow[]> WithoutIntentsAsync(Partition partition, Func<Task<ItemRow[]>> step)
    {
        for (var attempt = 1; ; attempt++)
        {
            var seen = await step();
            var held = Array.FindAll(seen, static row => row.Stored.Intent is not null);
            if (held.Length == 0 || attempt == ItemIntents.ConflictsMax || (await Task.WhenAll(held.Select(row => intents.TryClearAsync(partition.Table, row)))).Contains(false))
            {
                return seen;
            }
        }
    }

    private async Task<ItemRow[]> ReadAllAsync(List<Partition> partitions, int count)
    {
        var all = new ItemRow[count];
        await Task.WhenAll(partitions.Select(async partition => partition.CopyTo(all, await rows.ReadLinearizableAsync(partition.Table, partition.Keys))));
        return all;
    }

    private static void CancelIfAny(DynamoException?[] reasons)
    {
        if (Array.Exists(reasons, static reason => reason is not null))
        {
            throw DynamoException.Cancelled(reasons);
        }
    }

    /// <summary>The items of a transaction that are in one partition.</summary>
    /// <param name="Places">The items' indexes in the request.</param>
    private sealed record Partition(DynamoTable Table, List<ItemKey> Keys, List<int> Places)
    {
        public static List<Partition> AllOf(List<(DynamoTable Table, ItemKey Key)> items) =>
        [
            .. items.Index().GroupBy(static one => one.Item.Key.Row, RowKey.ByPartition)
                .Select(static group => new Partition(group.First().Item.Table, [.. group.Select(static one => one.Item.Key)], [.. group.Select(static one => one.Index)])),
        ];

        public void CopyTo(ItemRow[] all, ItemRow[] own)
        {
            foreach (var (place, row) in Places.Zip(own))
            {
                all[place] = row;
            }
        }
    }
}
