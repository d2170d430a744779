using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Server.Dynamo;

/// <summary>Reads single items, and pages of tables and of indexes.</summary>
internal sealed class ItemReader(ItemRows rows, ItemHolds holds, EntrySweeper sweeper)
{
    /// <summary>Each entry of an index costs a read of its item.</summary>
    private const int EntriesAtOnce = 128;

    /// <summary>How often a consistent page of an index is read if items keep moving in it.</summary>
    private const int AttemptsMax = 4;

    public async Task<Item?> GetAsync(ItemRead read) => await ItemOfAsync(read.Table, await rows.ReadAsync(read.Table, read.Key, read.IsConsistent), read.IsConsistent);

    public async Task<Page> FillAsync(PagePlan plan)
    {
        if (plan.Index is not { } index)
        {
            return await FillFromTableAsync(plan);
        }

        // An item that moved between the read of the entries and its own may have its new entry among those that were read too early.
        HashSet<RowKey> dead = [];
        for (var attempt = 1; ; attempt++)
        {
            var known = dead.Count;
            var page = await FillFromIndexAsync(plan, index, dead);
            if (!plan.IsConsistent || dead.Count == known || attempt == AttemptsMax)
            {
                return page;
            }
        }
    }

    private async Task<Page> FillFromTableAsync(PagePlan plan)
    {
        var (page, cursor) = (new Page(plan), new RowCursor(rows, plan.Table, plan.Table.Schema, plan.Read, plan.IsConsistent));
        while (!page.IsFull && !cursor.IsAtEnd)
        {
            foreach (var row in await cursor.NextItemsAsync(page.Wanted))
            {
                if (!page.IsFull && await ItemOfAsync(plan.Table, row, plan.IsConsistent) is { } item)
                {
                    page.Add(item);
                }
            }
        }

        return page;
    }

    /// <param name="dead">Gets the entries that their items have left.</param>
    private async Task<Page> FillFromIndexAsync(PagePlan plan, DynamoIndex index, HashSet<RowKey> dead)
    {
        var (page, cursor) = (new Page(plan), new RowCursor(rows, plan.Table, index.Entries, plan.Read, plan.IsConsistent));
        while (!page.IsFull && !cursor.IsAtEnd)
        {
            var entries = (await cursor.NextAsync(Math.Min(page.Wanted, EntriesAtOnce))).Select(found => index.Read(found.Key, found.Row)).OfType<IndexEntry>().ToList();
            var items = await Task.WhenAll(entries.Select(entry => rows.ReadAsync(plan.Table, entry.Key, plan.IsConsistent).AsTask()));
            foreach (var (entry, row) in entries.Zip(items).TakeWhile(_ => !page.IsFull))
            {
                if (!entry.IsInForce(row.Stored))
                {
                    sweeper.Offer(plan.Table, entry, row);
                    dead.UnionWith(entry.IsDead(row) ? [entry.Row] : []);
                }
                else if (await ItemOfAsync(plan.Table, row, plan.IsConsistent) is { } item && entry.IsInForce(row.Stored with { Item = item }))
                {
                    page.Add(item);
                }
            }
        }

        return page;
    }

    /// <summary>A read that may be old ignores a transaction that is under way.</summary>
    private ValueTask<Item?> ItemOfAsync(DynamoTable table, ItemRow row, bool isConsistent) =>
        isConsistent && row.Stored.Hold is not null ? new(holds.ResolveAsync(table, row)) : new(row.Stored.Item);
}
