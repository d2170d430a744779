using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Server.Dynamo.Items;

/// <summary>
/// Makes the same change to many items that have just been read. The compare-and-sets of a partition take turns, so its items share one. Where that cannot be, they are taken in halves: an item that
/// clients keep writing ends up alone, and does not hold back its neighbours. Not of eventual tables.
/// </summary>
/// <param name="change">Gives what a row is to hold, or null to leave it alone.</param>
internal sealed class ItemRewriter(ItemWriter writer, DynamoTable table, Func<ItemRow, StoredItem?> change)
{
    /// <summary>Of the items in one compare-and-set, for which their partition's clients wait.</summary>
    private const int BytesMax = 256 * 1024;

    /// <param name="seen">In the order of the table.</param>
    public Task ChangeAsync(IEnumerable<ItemRow> seen) => Task.WhenAll(seen.GroupBy(static row => row.Key.Row, RowKey.ByPartition).Select(partition => ChangePartitionAsync([.. partition])));

    private async Task ChangePartitionAsync(ItemRow[] seen)
    {
        if (seen is [var only])
        {
            await writer.ChangeAsync(table, only.Key, change);
        }
        else if (seen.Sum(static row => row.Stored.Item?.Size ?? 0) > BytesMax || !await TryTogetherAsync(seen))
        {
            await ChangePartitionAsync(seen[..(seen.Length / 2)]);
            await ChangePartitionAsync(seen[(seen.Length / 2)..]);
        }
    }

    /// <summary>False: nothing was written, because some have changed since they were seen.</summary>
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
            // They have grown too large for one.
            return false;
        }
    }
}
