namespace Coterie.Tools.Copy;

/// <summary>Sorts rows by token in large chunks, and sends one chunk while the next is collected. Consecutive writes are then adjacent in the nodes' memory and
/// files, which halves the nodes' work, and the rows of a partition share a batch.</summary>
/// <param name="shouldContinue">Checked before each row. Once it returns false, the remaining rows are not sent.</param>
internal sealed class RowSorter(RowSender sender, Func<bool> shouldContinue)
{
    private const int RowsMax = 65_536;
    private const int BytesMax = 16 * 1024 * 1024;

    private List<OutgoingRow> _gathered = [];
    private long _bytes;
    private Task _sending = Task.CompletedTask;

    /// <summary>Adds a row, and completes when there is room for the next.</summary>
    public async Task AddAsync(OutgoingRow row)
    {
        _gathered.Add(row);
        _bytes += row.Bytes;
        if (_gathered.Count >= RowsMax || _bytes >= BytesMax)
        {
            await SendGatheredAsync();
        }
    }

    /// <summary>Sends the remaining rows and waits for all responses.</summary>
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
        // Yield, so that the caller reads the next chunk while this one is sorted and sent.
        await Task.Yield();

        // The rows of a partition keep their order in the file.
        rows.Sort(static (a, b) => a.Place.Token.CompareTo(b.Place.Token) is var order and not 0 ? order : a.Line.CompareTo(b.Line));
        foreach (var row in rows)
        {
            if (!shouldContinue())
            {
                break;
            }

            await sender.SendAsync(row);
        }

        await sender.DrainAsync();
    }
}
