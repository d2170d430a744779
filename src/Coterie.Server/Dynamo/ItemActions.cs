using Coterie.Dynamo;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Dynamo.Transactions;

namespace Coterie.Server.Dynamo;

/// <summary>Executes a put, an update or a delete of one item.</summary>
internal sealed class ItemActions(ItemWriter writer, ItemIntents intents)
{
    /// <returns>The item before the action (null for a blind write) and after it.</returns>
    /// <exception cref="DynamoException">The action failed, for example because it depends on an item that has a write intent.</exception>
    public async Task<(Item? Before, Item? After)> ApplyAsync(ItemAction action)
    {
        if (action.IsBlind)
        {
            await writer.PutAsync(action.Table, action.Key, action.Item);
            return (null, action.Item);
        }

        for (var attempt = 0; attempt < ItemIntents.ConflictsMax; attempt++)
        {
            (ItemRow? seen, Item? after) = (null, null);
            await writer.ChangeAsync(
                action.Table,
                action.Key,
                row =>
                {
                    seen = row;
                    after = row.Stored.Intent is null ? action.Apply(row.Stored.Item) : null;
                    return row.Stored.Intent is not null || (after is null && row.Stored.IsNothing) ? null : new StoredItem(after);
                },
                action.ExpectsNothing);
            if (seen!.Stored.Intent is null)
            {
                return (seen.Stored.Item, after);
            }

            if (!await intents.TryClearAsync(action.Table, seen))
            {
                break;
            }
        }

        throw DynamoException.Conflict();
    }
}
