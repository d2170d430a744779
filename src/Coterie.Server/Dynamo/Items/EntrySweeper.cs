using System.Threading.Channels;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model;
using Coterie.Model.Time;

namespace Coterie.Server.Dynamo.Items;

/// <summary>Removes index entries that readers have passed over: those of writes that failed, and those that a node did not live to remove.</summary>
internal sealed class EntrySweeper(ItemRows rows, ItemWriter writer, TimeProvider time) : BackgroundLoop
{
    private const int WaitingMax = 1_024;

    /// <summary>Until then the write that an entry was made for may well be on its way.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    private readonly Channel<(DynamoTable Table, IndexEntry Entry)> _waiting =
        Channel.CreateBounded<(DynamoTable, IndexEntry)>(new BoundedChannelOptions(WaitingMax) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>Never waits. What finds no room is offered again by the next reader.</summary>
    /// <param name="row">The entry's item, which does not name it.</param>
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
                // The next reader offers it again.
            }
        }
    }

    /// <summary>If the entry's write could still come, writes the item once more as it is: that write compares the row, so it fails from then on.</summary>
    private async Task<ItemRow> FenceAsync(DynamoTable table, IndexEntry entry)
    {
        await writer.ChangeAsync(table, [entry.Key], found => [found[0].Version < entry.Mark.Basis ? found[0].Stored : null]);
        return (await rows.LookAsync(table, [entry.Key]))[0];
    }

    /// <summary>
    /// If no replica has had the entry's put, or any later one, writes the item as it is just above that put, which loses from then on. Every replica must answer, since one alone may have
    /// acknowledged a put.
    /// </summary>
    private async Task<ItemRow> FenceEventualAsync(DynamoTable table, IndexEntry entry)
    {
        var row = await rows.ReadAsync(table, entry.Key, isConsistent: true);
        if (entry.IsDead(row) || !IsOld(entry.Mark.Basis))
        {
            return row;
        }

        row = await rows.ReadEverywhereAsync(table, entry.Key);
        if (entry.IsDead(row) || entry.IsInForce(row.Stored))
        {
            return row;
        }

        await writer.AmendEventualAsync(table, row with { Version = entry.Mark.Basis }, row.Stored);

        // Not read again: a read does not tell when a row was deleted.
        return row with { Version = entry.Mark.Basis + 1 };
    }

    private bool IsOld(long microseconds) => time.Microseconds() - microseconds > Grace.TotalMicroseconds;
}
