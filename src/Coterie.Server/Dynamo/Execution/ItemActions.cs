using Coterie.Dynamo;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Dynamo.Transactions;

namespace Coterie.Server.Dynamo.Execution;

/// <summary>Executes a put, an update or a delete of one item.</summary>
internal sealed class ItemActions(ItemTables tables, ItemWriter writer, ItemIntents intents)
{
    /// <returns>The item before the action (null for a blind write) and after it.</returns>
    /// <exception cref="DynamoException">The action failed, for example because it depends on an item that has a write intent.</exception>
    public async Task<(Item? Before, Item? After)> ApplyAsync(ItemAction action)
    {
        if (action.IsBlind && writer.TryPutBlind(action.Table, action.Key, action.Item) is { } put)
        {
            await put;
            return (null, action.Item);
        }

        // A wrong guess costs no more than the read that a right one saves, unless index entries are written ahead.
        var guesses = action.ExpectsNothing || (action is { IsBlind: true, Kind: ActionKind.Put, Table.Indexes.IsEmpty: true, Table.Definition.OpenStream: not null });
        for (var attempt = 0; attempt < ItemIntents.ConflictsMax; attempt++)
        {
            (ItemRow? seen, Item? after, var isHeld) = (null, null, false);
            await writer.ChangeAsync(
                action.Table,
                action.Key,
                row =>
                {
                    (seen, isHeld) = (row, row.Stored.Intent is not null && !ReplacesIntents(action));
                    after = isHeld ? null : action.Apply(row.Stored.Item);

                    // Another data centre may have an earlier write of a regional item, so its deletion always needs a tombstone.
                    var isNeedless = after is null && row.Stored.IsNothing && action.Table.Mode != TableMode.Regional;
                    return isHeld || isNeedless ? null : new StoredItem(after);
                },
                guesses);
            if (!isHeld)
            {
                return (action.IsBlind ? null : seen!.Stored.Item, after);
            }

            if (!await intents.TryClearAsync(action.Table, seen!))
            {
                break;
            }
        }

        throw DynamoException.Conflict();
    }

    /// <summary>An intent may be of a committed transaction. A stream needs the record of that change, so the intent must be applied first.</summary>
    private bool ReplacesIntents(ItemAction action) => action.IsBlind && tables.Current(action.Table).Definition.OpenStream is null;
}
