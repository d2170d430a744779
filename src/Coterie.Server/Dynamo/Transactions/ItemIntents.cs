using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Time;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Transactions;

/// <summary>
/// Resolves write intents and finishes transactions, whichever node started them. Every step is a compare-and-set, so any number of nodes
/// may run it concurrently. Clocks decide only when a transaction times out, never whether it has committed.
/// </summary>
internal sealed class ItemIntents(ExecutionServices services, ItemTables tables, ItemRows rows, ItemWriter writer, PartitionIntents partitions)
{
    /// <summary>A request gives up after finding a write intent on its item this many times.</summary>
    public const int ConflictsMax = 4;

    public const int TokenSeconds = 10 * 60;

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(2), TimeSpan.MaxValue);

    /// <summary>
    /// Whether any node may end the transaction. A due time far ahead was taken from a wrong clock, and waiting for it would block the
    /// items for as long as that clock was ahead. A record without items blocks nothing, and keeps its token until it is due.
    /// </summary>
    public bool IsOverdue(TransactionRecord record) => record.Due - rows.NowSeconds is var left
        && (left < 0 || (!record.Items.IsEmpty && left > 4 * services.Timeouts.LongestWrite.TotalSeconds));

    /// <summary>Resolves a row's write intent if its transaction is decided or overdue. Returns false if it is in progress.</summary>
    public async Task<bool> TryClearAsync(DynamoTable table, ItemRow row)
    {
        var intent = row.Stored.Intent!;
        if (await HasCommittedAsync(await tables.RecordsOfAsync(table.Keyspace.Name), intent.Transaction, intent.Attempt) is not { } hasCommitted)
        {
            return false;
        }

        await ReleaseAsync(table, [row.Key], intent.Attempt, hasCommitted);
        return true;
    }

    /// <summary>Whether a transaction has committed, or null if it is still in progress. Aborts it if it is overdue.</summary>
    public async Task<bool?> HasCommittedAsync(DynamoTable records, string name, Guid attempt)
    {
        var record = await FindAsync(records, name, attempt);
        return record is not { State: TransactionState.Pending } ? record?.HasCommitted == true
            : !IsOverdue(record) ? null
            : (await DecideAsync(records, record, TransactionState.Aborted))?.HasCommitted == true;
    }

    /// <summary>Returns the item for a consistent read, waiting for the decision of the transaction that has a write intent on it. A committed transaction
    /// takes effect at the moment when it first had intents on all its items, so the stored item may already be out of date.</summary>
    public async Task<Item?> ResolveAsync(DynamoTable table, ItemRow row)
    {
        var (began, pauses, records) = (services.Time.GetTimestamp(), 0, await tables.RecordsOfAsync(table.Keyspace.Name));
        while (row.Stored.Intent is { } intent)
        {
            var (record, waited) = (await FindAsync(records, intent.Transaction, intent.Attempt), services.Time.GetElapsedTime(began));
            if (record is null)
            {
                // No record: the transaction aborted, unless it finished after the row was read.
                row = await rows.ReadAsync(table, row.Key, isConsistent: true);
                if (row.Stored.Intent?.Attempt == intent.Attempt)
                {
                    await TryFreeAsync(table, row.Key, intent);
                    break;
                }
            }
            else if (record.State != TransactionState.Pending)
            {
                return record.HasCommitted && intent.Writes ? intent.Item : row.Stored.Item;
            }
            else if (waited > services.Timeouts.Write || IsOverdue(record))
            {
                await DecideAsync(records, record, TransactionState.Aborted);
            }
            else
            {
                await Task.Delay(Backoff.After(pauses++), services.Time, services.Stopping);
            }

            if (waited > services.Timeouts.Write + services.Timeouts.Read)
            {
                throw DynamoException.Internal("Transactions kept the item for too long");
            }
        }

        return row.Stored.Item;
    }

    /// <summary>Commits or aborts a transaction that is still pending.</summary>
    /// <returns>The resulting record, which may hold the opposite decision. Null if the record is gone.</returns>
    public async Task<TransactionRecord?> DecideAsync(DynamoTable records, TransactionRecord record, TransactionState decision)
    {
        TransactionRecord? decided = null;
        await writer.ChangeAsync(records, TransactionRecord.KeyOf(records, record.Name), row =>
        {
            var found = Of(row, record.Attempt);
            decided = found is { State: TransactionState.Pending } ? found with { State = decision } : found;
            return decided == found ? null : new StoredItem(decided!.ToItem());
        });
        return decided;
    }

    /// <summary>Aborts the transaction if it is still pending, then applies or discards its intents and closes its record.</summary>
    public async Task EndAsync(DynamoTable records, TransactionRecord record)
    {
        if ((record.State == TransactionState.Pending ? await DecideAsync(records, record, TransactionState.Aborted) : record) is { } decided)
        {
            await FinishAsync(records, decided);
        }
    }

    /// <param name="record">The record of a transaction that has committed or aborted.</param>
    public async Task FinishAsync(DynamoTable records, TransactionRecord record)
    {
        await Task.WhenAll(record.Items.GroupBy(static item => item.Table, static item => item.Key).Select(async held =>
        {
            if (await tables.FindAsync(held.Key) is { } table)
            {
                await Task.WhenAll(held.Select(table.KeyOf).GroupBy(static key => key.Row, RowKey.ByPartition).Select(keys => ReleaseAsync(table, [.. keys], record.Attempt, record.HasCommitted)));
            }
            else
            {
                await partitions.ReleaseAsync(held.Key, held.Select(TransactionRecord.PartitionOf), record.Attempt, record.HasCommitted);
            }
        }));

        // Close the record last: once the record is gone, any remaining intents would count as aborted.
        var kept = record is { State: TransactionState.Committed, Request.IsEmpty: false } ? record with { State = TransactionState.Finished, Due = rows.NowSeconds + TokenSeconds, Items = [] } : null;
        await writer.ChangeAsync(records, TransactionRecord.KeyOf(records, record.Name), row =>
            Of(row, record.Attempt) is not { } found ? null
            : found.State != TransactionState.Finished ? new StoredItem(kept?.ToItem())
            : found.Due < rows.NowSeconds ? StoredItem.Nothing
            : null);
    }

    /// <summary>Removes a write intent written after its transaction aborted. No record lists it, so only a request for its item finds it.</summary>
    private async Task TryFreeAsync(DynamoTable table, ItemKey key, ItemIntent intent)
    {
        try
        {
            await ReleaseAsync(table, [key], intent.Attempt, hasCommitted: false);
        }
        catch (DynamoException e) when (e.IsTransient)
        {
        }
    }

    /// <summary>Applies or discards a transaction's write intents. If the items are too large for one compare-and-set, handles each half separately.</summary>
    private async Task ReleaseAsync(DynamoTable table, ItemKey[] keys, Guid attempt, bool hasCommitted)
    {
        try
        {
            await writer.ChangeAsync(table, keys, found =>
                Array.ConvertAll(found, row => row.Stored.Intent is { } intent && intent.Attempt == attempt ? new StoredItem(hasCommitted && intent.Writes ? intent.Item : row.Stored.Item) : null));
        }
        catch (DynamoException e) when (e.Type == DynamoException.ValidationType && keys.Length > 1)
        {
            await ReleaseAsync(table, keys[..(keys.Length / 2)], attempt, hasCommitted);
            await ReleaseAsync(table, keys[(keys.Length / 2)..], attempt, hasCommitted);
        }
    }

    private async Task<TransactionRecord?> FindAsync(DynamoTable records, string name, Guid attempt) =>
        Of(await rows.ReadAsync(records, TransactionRecord.KeyOf(records, name), isConsistent: true), attempt);

    private static TransactionRecord? Of(ItemRow row, Guid attempt) => TransactionRecord.Of(row.Stored.Item) is { } record && record.Attempt == attempt ? record : null;
}
