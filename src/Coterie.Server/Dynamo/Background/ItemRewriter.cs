using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Server.Dynamo.Items;

namespace Coterie.Server.Dynamo.Background;

/// <summary>Applies one change to many items that were just read. All items of a partition go into one compare-and-set.
/// If that fails, the items are split in halves, so an item that clients keep writing ends up alone and does not delay its neighbours. Not for eventual
/// tables.</summary>
/// <param name="change">Returns a row's new content, or null to leave it unchanged.</param>
internal sealed class ItemRewriter(ItemWriter writer, DynamoTable table, Func<ItemRow, StoredItem?> change)
{
    /// <summary>The most item bytes in one compare-and-set, because other clients of the partition wait for it.</summary>
    private const int BytesMax = 256 * 1024;

    /// <param name="seen">The rows as read, in table order.</param>
    public Task ChangeAsync(IEnumerable<ItemRow> seen) => Task.WhenAll(seen.GroupBy(static row => row.Key.Row, RowKey.ByPartition).Select(partition => ChangePartitionAsync([.. partition])));

    private async Task ChangePartitionAsync(ItemRow[] seen)
    {
        if (table.Mode == TableMode.Regional)
        {
            // Each item gets its own timestamp, so each has its own compare-and-set.
            foreach (var row in seen)
            {
                await writer.AmendRegionalAsync(table, row.Key, change);
            }
        }
        else if (seen is [var only])
        {
            await writer.ChangeAsync(table, only.Key, change);
        }
        else if (seen.Sum(static row => row.Stored.Item?.Size ?? 0) > BytesMax || !await TryTogetherAsync(seen))
        {
            await ChangePartitionAsync(seen[..(seen.Length / 2)]);
            await ChangePartitionAsync(seen[(seen.Length / 2)..]);
        }
    }

    /// <summary>Changes the items in one compare-and-set. Returns false, writing nothing, if any changed since being read.</summary>
    private async Task<bool> TryTogetherAsync(ItemRow[] seen)
    {
        var isDone = false;
        try
        {
            await writer.ChangeAsync(table, Array.ConvertAll(seen, static row => row.Key), found =>
            {
                var next = Array.ConvertAll(found, change.Invoke);
                isDone = next.All(static stored => stored is null) || found.Zip(seen).All(static pair => pair.First.Version == pair.Second.Version);
                return isDone ? next : new StoredItem?[found.Length];
            });
            return isDone;
        }
        catch (DynamoException e) when (e.Type == DynamoException.ValidationType)
        {
            // The items have grown too large for one compare-and-set.
            return false;
        }
    }
}
