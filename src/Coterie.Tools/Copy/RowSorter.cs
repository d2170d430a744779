namespace Coterie.Tools.Copy;

/// <summary>
/// Sends rows in the order of their tokens, many thousands at a time, while the next are gathered. What is written one after the other then lies side by side in the nodes' memory and files, which takes them half of the work,
/// and rows of one partition go in one batch.
/// </summary>
/// <param name="goesOn">Asked before each row; the rest is left when it says no.</param>
internal sealed class RowSorter(RowSender sender, Func<bool> goesOn)
{
    private const int RowsMax = 65_536;
    private const int BytesMax = 16 * 1024 * 1024;

    private List<OutgoingRow> _gathered = [];
    private long _bytes;
    private Task _sending = Task.CompletedTask;

    /// <summary>Comes back when there is room for another one.</summary>
    public async Task AddAsync(OutgoingRow row)
    {
        _gathered.Add(row);
        _bytes += row.Bytes;
        if (_gathered.Count >= RowsMax || _bytes >= BytesMax)
        {
            await SendGatheredAsync();
        }
    }

    /// <summary>Until all are answered.</summary>
    public async Task DrainAsync()
    {
        await SendGatheredAsync();
        await _sending;
    }

    private async Task SendGatheredAsync()
    {
        await _sending;
        _sending = SendAsync(_gathered);
        (_gathered, _bytes) = ([], 0);
    }

    private async Task SendAsync(List<OutgoingRow> rows)
    {
        // Whoever reads the next ones does not wait for these.
        await Task.Yield();

        // Rows of one partition stay as they were in the file.
        rows.Sort(static (a, b) => a.Place.Token.CompareTo(b.Place.Token) is var order and not 0 ? order : a.Line.CompareTo(b.Line));
        foreach (var row in rows)
        {
            if (!goesOn())
            {
                break;
            }

            await sender.SendAsync(row);
        }

        await sender.DrainAsync();
    }
}
