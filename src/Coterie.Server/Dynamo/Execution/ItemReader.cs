using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Dynamo.Transactions;

namespace Coterie.Server.Dynamo.Execution;

/// <summary>Reads single items, and pages of tables and of indexes.</summary>
internal sealed class ItemReader(ItemRows rows, ItemIntents intents, EntrySweeper sweeper)
{
    /// <summary>The most index entries to read at a time, because each one costs a read of its item.</summary>
    private const int EntriesAtOnce = 128;

    public async Task<Item?> GetAsync(ItemRead read) => await ItemOfAsync(read.Table, await rows.ReadAsync(read.Table, read.Key, read.IsConsistent), read.IsConsistent);

    public Task<Page> FillAsync(PagePlan plan) => plan.Index is { } index ? FillFromIndexAsync(plan, index) : FillFromTableAsync(plan);

    public async Task<List<Page>> FillAsync(SelectPlan plan)
    {
        List<Page> pages = [];
        while (plan.Next(pages) is { } part)
        {
            pages.Add(await FillAsync(part));
        }

        return pages;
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

    /// <summary>Fills a page from an index. An item that moves ahead of the cursor is seen again, but is added only once.</summary>
    private async Task<Page> FillFromIndexAsync(PagePlan plan, DynamoIndex index)
    {
        var (page, cursor) = (new Page(plan), new RowCursor(rows, plan.Table, index.Entries, plan.Read, plan.IsConsistent));
        HashSet<ItemKey> added = [];
        while (!page.IsFull && !cursor.IsAtEnd)
        {
            var after = cursor.After;
            var found = await cursor.NextAsync(Math.Min(page.Wanted, EntriesAtOnce));
            var entries = found.Select(one => index.Read(one.Key, one.Row)).OfType<IndexEntry>().ToList();
            var named = await Task.WhenAll(entries.Select(static entry => entry.Key).Distinct().Select(key => rows.ReadAsync(plan.Table, key, plan.IsConsistent).AsTask()));
            var byKey = named.ToDictionary(static row => row.Key);
            foreach (var entry in entries.Where(entry => !entry.IsValidFor(byKey[entry.Key].Stored)))
            {
                sweeper.Offer(plan.Table, entry, byKey[entry.Key]);
            }

            var items = plan.IsConsistent
                ? new EntryWindow(index, plan.Read, after, cursor.IsAtEnd || found.Count == 0 ? null : found[^1].Key).Arrange(await ResolveAsync(plan.Table, named))
                : entries.Where(entry => entry.IsValidFor(byKey[entry.Key].Stored with { Intent = null })).Select(entry => (entry.Key, Item: byKey[entry.Key].Stored.Item!));
            foreach (var (_, item) in items.TakeWhile(_ => !page.IsFull).Where(one => added.Add(one.Key)))
            {
                page.Add(item);
            }
        }

        return page;
    }

    private async Task<List<(ItemKey Key, Item Item)>> ResolveAsync(DynamoTable table, ItemRow[] named)
    {
        List<(ItemKey, Item)> items = [];
        foreach (var row in named)
        {
            if (await ItemOfAsync(table, row, isConsistent: true) is { } item)
            {
                items.Add((row.Key, item));
            }
        }

        return items;
    }

    /// <summary>Returns the row's item. Only a consistent read resolves a write intent; other reads ignore it.</summary>
    private ValueTask<Item?> ItemOfAsync(DynamoTable table, ItemRow row, bool isConsistent) =>
        isConsistent && row.Stored.Intent is not null ? new(intents.ResolveAsync(table, row)) : new(row.Stored.Item);
}
