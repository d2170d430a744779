using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Time;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Items;

/// <summary>The only write path for items. It adds new index entries, writes the item, then removes obsolete entries.</summary>
internal sealed class ItemWriter(ExecutionServices services, ItemTables tables, ItemRows rows)
{
    private readonly ItemQueues _queues = new();

    /// <summary>Overwrites the item, including any write intent, without a compare-and-set.</summary>
    /// <param name="item">Null to delete the item.</param>
    /// <returns>Null, writing nothing, if the table needs a compare-and-set: for Paxos, its indexes or its stream.</returns>
    public Task? TryPutBlind(DynamoTable table, ItemKey key, Item? item)
    {
        var (current, next) = (tables.Current(table), new StoredItem(item));
        return current.Mode == TableMode.Eventual ? PutEventualAsync(current, key, next)
            : current is { Mode: TableMode.Global, Indexes.IsEmpty: true, Definition.OpenStream: null } ? WriteBlindAsync(current, ItemRow.Unread(key), next, new WriteTimestamp(0))
            : null;
    }

    /// <summary>Changes an item atomically. Not for eventual tables.</summary>
    /// <param name="change">Returns the row's new content, or null to keep it. May run repeatedly; the last call counts.</param>
    /// <exception cref="DynamoException">The write failed, or the last call of <paramref name="change"/> threw the exception.</exception>
    public Task ChangeAsync(DynamoTable table, ItemKey key, Func<ItemRow, StoredItem?> change, bool expectsNothing = false)
    {
        var own = new ItemChange(change);
        if (!_queues.TryQueue(key, own))
        {
            _ = WriteCombinedAsync(table, key, [own], expectsNothing);
        }

        return own.Task;
    }

    /// <summary>Changes several items of one partition atomically. Not for eventual tables.</summary>
    public Task ChangeAsync(DynamoTable table, IReadOnlyList<ItemKey> keys, Func<ItemRow[], StoredItem?[]> change, bool expectsNothing = false) =>
        CompareAndSetAsync(table, keys, expectsNothing, (found, mutation) =>
        {
            foreach (var (row, next) in found.Zip(change(found)))
            {
                mutation.Add(row, next);
            }
        });

    /// <summary>Writes an eventual table's item just above the version that was read, so any later put or delete wins.</summary>
    public Task AmendEventualAsync(DynamoTable table, ItemRow row, StoredItem next) => WriteBlindAsync(table, row, next, AmendmentOf(row.Version));

    /// <summary>
    /// Changes a regional table's item atomically, just above the version that was read. A fresh timestamp would undo a later write
    /// that has not arrived from another data centre yet.
    /// </summary>
    /// <param name="change">Returns the row's new content, or null to keep it. May run repeatedly; the last call counts.</param>
    public Task AmendRegionalAsync(DynamoTable table, ItemKey key, Func<ItemRow, StoredItem?> change)
    {
        var current = tables.Current(table);
        return rows.CompareAndSetAsync(current, [key], expectsNothing: false, Decide, keepsTimestamps: true);

        ReadOnlyMemory<byte> Decide(ItemRow[] found)
        {
            var mutation = new ItemMutation(current, AmendmentOf(found[0].Version), rows.Now);
            mutation.Add(found[0], change(found[0]));
            return mutation.Finish();
        }
    }

    /// <summary>
    /// Writes the changes, then those that were queued meanwhile, together in one compare-and-set. So the item's leader sees at most one
    /// contending write per node, however many clients there are. (Flat combining: Hendler, Incze, Shavit and Tzafrir, SPAA 2010.)
    /// Never throws: errors go to the changes' tasks.
    /// </summary>
    private async Task WriteCombinedAsync(DynamoTable table, ItemKey key, List<ItemChange> changes, bool expectsNothing)
    {
        while (changes.Count > 0)
        {
            (var taken, Exception? failure) = (changes.Count, null);
            try
            {
                await CompareAndSetAsync(
                    table, [key], expectsNothing, (found, mutation) => taken = ItemChange.Combine(changes, found[0], mutation));
            }
            catch (Exception e)
            {
                (taken, failure) = (changes.Count, e);
            }

            changes[..taken].ForEach(change => change.Finish(failure));
            changes.RemoveRange(0, taken);
            changes = changes.Count > 0 ? changes : _queues.TakeNext(key);
            expectsNothing = false;
        }
    }

    /// <param name="fill">Adds the changes to the mutation, given the rows that were read. Runs again if those rows change.</param>
    private async Task CompareAndSetAsync(DynamoTable table, IReadOnlyList<ItemKey> keys, bool expectsNothing, Action<ItemRow[], ItemMutation> fill)
    {
        table = tables.Current(table);
        var timestamp = table.Mode == TableMode.Global ? new WriteTimestamp(0) : WriteTimestamp.Unstamped;
        ItemMutation? decided = null;
        HashSet<RowKey> ahead = [];
        await rows.CompareAndSetAsync(table, keys, expectsNothing, Decide, table.Indexes.IsEmpty ? null : WriteAheadAsync);
        if (!table.Indexes.IsEmpty)
        {
            await rows.RemoveEntriesAsync(table, decided!.Dropped.Union(ahead.Where(decided.Outdates)));
        }

        ReadOnlyMemory<byte> Decide(ItemRow[] found)
        {
            fill(found, decided = new ItemMutation(table, timestamp, rows.Now));
            var mutation = decided.Finish();
            return mutation.Length <= (decided.RecordBytes > 0 ? Limits.FeedWriteBytesMax : Limits.MutationBytesMax)
                ? mutation
                : throw DynamoException.Validation("The items of one partition are too large for one transaction");
        }

        Task WriteAheadAsync() => rows.AddEntriesAsync(table, decided!.Added.FindAll(ahead.Add));
    }

    /// <summary>The timestamp for expiring or rewriting an item in place: just above its version, so that any later put of the item still wins.</summary>
    private static WriteTimestamp AmendmentOf(long version) => new(version + 1);

    /// <summary>Writes the item with this node's timestamp. As in CQL, if a replica has a newer timestamp, the write is repeated with a higher one.</summary>
    private async Task PutEventualAsync(DynamoTable table, ItemKey key, StoredItem next)
    {
        var before = table.Indexes.IsEmpty ? ItemRow.Unread(key) : await rows.ReadAsync(table, key, isConsistent: false);
        var stamp = services.Clock.TryNext(out var now) ? new WriteTimestamp(Math.Max(now.Microseconds, AmendmentOf(before.Version).Microseconds + 1))
            : throw DynamoException.Throttled("The clock is waiting for the disk");
        var (written, newer) = await WriteBlindAsync(table, before, next, stamp, isStampedByClock: true);
        if (newer is { } overtaking)
        {
            var above = stamp.MovedAbove(AmendmentOf(overtaking.Microseconds));
            try
            {
                await WriteBlindAsync(table, before with { Stored = written }, next, above, isStampedByClock: true);
            }
            catch (DynamoException e) when (e.IsRefusal)
            {
                throw e.AsPossiblyApplied();
            }
        }
    }

    private async Task<(StoredItem Written, WriteTimestamp? Newer)> WriteBlindAsync(DynamoTable table, ItemRow before, StoredItem next, WriteTimestamp timestamp, bool isStampedByClock = false)
    {
        var mutation = new ItemMutation(table, timestamp, rows.Now);
        var written = mutation.Add(before, next);
        if (mutation.Added.Count > 0)
        {
            await rows.AddEntriesAsync(table, mutation.Added);
        }

        var newer = await rows.WriteAsync(table, before.Key.Row, mutation.Finish(), isStampedByClock);
        if (mutation.Dropped.Count > 0)
        {
            await rows.RemoveEntriesAsync(table, mutation.Dropped);
        }

        return (written, newer);
    }
}
