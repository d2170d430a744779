using System.Buffers.Binary;
using Coterie.Cluster.Clocks;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Dynamo.Transactions;

namespace Coterie.Server.Dynamo.Background;

/// <summary>
/// Removes expired items and finishes overdue transactions, finding both through the replicas' index on the expiry time. Each healthy node
/// scans an equal share of the ring.
/// </summary>
/// <param name="expiryTime">The clock by which items expire.</param>
internal sealed class ItemExpiry(LoopParts parts, TimeProvider expiryTime) : TableLoop(parts, TimeSpan.FromSeconds(10))
{
    private const int RowsOfPartitionAtOnce = 8;

    /// <summary>As in DynamoDB, an expiry time more than five years in the past is treated as a mistake, and the item is kept.</summary>
    private const long PastSecondsMax = 5L * 365 * 24 * 60 * 60;

    protected override bool Concerns(DynamoTable table) => table.Definition.ExpiryAttribute is not null;

    protected override async Task VisitAsync(DynamoTable table)
    {
        var (workers, isOfRecords) = (Parts.Workers(table), table.Schema.IsCompanion());
        if (!Parts.Time.IsConfirmed() || workers.IndexOf(Parts.Self) is not (>= 0 and var place))
        {
            return;
        }

        var now = (isOfRecords ? Parts.Time : expiryTime).GetUtcNow().ToUnixTimeSeconds();
        var past = new ValueRange(BytesOf(now - PastSecondsMax), true, BytesOf(now), false);

        // Records that a wrong clock has dated. The range begins after the tokens of finished transactions, of which there are many.
        var farAhead = new ValueRange(BytesOf(now + ItemIntents.TokenSeconds + 60), true, null, false);
        ValueRange[] times = isOfRecords ? [past, farAhead] : [past];
        var due = new ReadCommand
        {
            Table = table.Schema.StorageId,
            NowSeconds = now,
            Token = Token.Border(place, workers.Count),
            EndToken = Token.Border(place + 1, workers.Count),
            Slices = [RowSlice.All],
            Limit = RowsAtOnce,
            Filters = [new RowFilter(ColumnKind.Regular, ItemSchema.ExpiryColumn.Value, TestedPart.Value, default, times)],
            FiltersSuffice = true,
        };
        var cursor = new RowCursor(Parts.Items.Rows, table, table.Schema, due, isConsistent: false);
        while (!cursor.IsAtEnd)
        {
            Stopping.ThrowIfCancellationRequested();
            var found = await cursor.NextItemsAsync(RowsAtOnce);
            await (isOfRecords ? EndOverdueAsync(table, found) : RemoveAsync(table, found.FindAll(row => IsExpired(table, row, now)), now));
        }
    }

    private Task EndOverdueAsync(DynamoTable records, List<ItemRow> found) => WriteAllAsync(
        found.Where(row => TransactionRecord.Of(row.Stored.Item) is { } record && Parts.Items.Intents.IsOverdue(record)),
        row => Parts.Items.Intents.EndAsync(records, TransactionRecord.Of(row.Stored.Item)!));

    /// <summary>Removes each item only if it is still expired, because the replica that reported it may be stale.</summary>
    private async Task RemoveAsync(DynamoTable table, List<ItemRow> seen, long now)
    {
        var (items, current) = (Parts.Items, Parts.Items.Tables.Current(table));
        if (table.Mode == TableMode.Eventual)
        {
            await Task.WhenAll(seen.Where(row => IsExpired(current, row, now)).Select(row => items.Writer.AmendEventualAsync(current, row, StoredItem.Nothing)));
            return;
        }

        await WriteAllAsync(seen.Where(static row => row.Stored.Intent is not null), row => items.Intents.TryClearAsync(table, row));
        await new ItemRewriter(items.Writer, table, row => row.Stored.Intent is null && IsExpired(current, row, now) ? StoredItem.Expired : null).ChangeAsync(seen);
    }

    /// <summary>Writes the rows, a few per partition at a time. A partition's compare-and-sets run one by one, and could time out in a long queue.</summary>
    private static Task WriteAllAsync(IEnumerable<ItemRow> rows, Func<ItemRow, Task> write) => Task.WhenAll(rows.GroupBy(static row => row.Key.Row, RowKey.ByPartition).Select(async partition =>
    {
        foreach (var some in partition.Chunk(RowsOfPartitionAtOnce))
        {
            await Task.WhenAll(some.Select(write));
        }
    }));

    private static bool IsExpired(DynamoTable table, ItemRow row, long now) => table.ExpiryOf(row.Stored.Item) is { } time && time < now && time >= now - PastSecondsMax;

    private static byte[] BytesOf(long seconds)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, seconds);
        return bytes;
    }
}
