using System.Threading.Channels;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Time;

namespace Coterie.Server.Dynamo.Items;

/// <summary>Removes stale index entries that readers skipped: those left by failed writes or by crashed nodes.</summary>
internal sealed class EntrySweeper(ItemRows rows, ItemWriter writer, TimeProvider time) : BackgroundLoop
{
    private const int WaitingMax = 1_024;

    /// <summary>How long to leave a new entry alone, because the write that it belongs to may still be in flight.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    private readonly Channel<(DynamoTable Table, IndexEntry Entry)> _waiting =
        Channel.CreateBounded<(DynamoTable, IndexEntry)>(new BoundedChannelOptions(WaitingMax) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>Queues an entry for removal without blocking. If the queue is full, the entry is skipped, and the next reader that meets it offers it
    /// again.</summary>
    /// <param name="row">The row of the entry's item, for which the entry is not valid.</param>
    public void Offer(DynamoTable table, IndexEntry entry, ItemRow row)
    {
        if (entry.IsDead(row) || IsOld(entry.Written.Microseconds))
        {
            _waiting.Writer.TryWrite((table, entry));
        }
    }

    protected override async Task RunAsync()
    {
        while (true)
        {
            var (table, entry) = await _waiting.NextAsync(Stopping);
            try
            {
                if (entry.IsDead(table.Mode == TableMode.Eventual ? await FenceEventualAsync(table, entry) : await FenceAsync(table, entry)))
                {
                    await rows.RemoveEntriesAsync(table, [entry.Row]);
                }
            }
            catch (DynamoException)
            {
                // The entry stays, and the next reader that meets it offers it for removal again.
            }
        }
    }

    /// <summary>If the write that added the index entry could still arrive, rewrites the item unchanged, so that write's compare-and-set fails.</summary>
    private async Task<ItemRow> FenceAsync(DynamoTable table, IndexEntry entry)
    {
        await writer.ChangeAsync(table, [entry.Key], found => [found[0].Version < entry.Mark.Basis ? found[0].Stored : null]);
        return (await rows.ReadLinearizableAsync(table, [entry.Key]))[0];
    }

    /// <summary>Keeps the put that added the index entry from taking effect later. If no replica has that put or a later one, rewrites the item unchanged just
    /// above the put's timestamp. Reads all replicas, since a put may have been acknowledged by only one.</summary>
    private async Task<ItemRow> FenceEventualAsync(DynamoTable table, IndexEntry entry)
    {
        var row = await rows.ReadAsync(table, entry.Key, isConsistent: true);
        if (entry.IsDead(row) || !IsOld(entry.Mark.Basis))
        {
            return row;
        }

        row = await rows.ReadEverywhereAsync(table, entry.Key);
        if (entry.IsDead(row) || entry.IsValidFor(row.Stored))
        {
            return row;
        }

        await writer.AmendEventualAsync(table, row with { Version = entry.Mark.Basis }, row.Stored);

        // Do not read the row again: a read does not return a deleted row's timestamp.
        return row with { Version = entry.Mark.Basis + 1 };
    }

    private bool IsOld(long microseconds) => time.Microseconds() - microseconds > Grace.TotalMicroseconds;
}
