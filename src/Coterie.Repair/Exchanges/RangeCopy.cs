using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Threading;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Copies all rows of a range from one replica to the other, page by page, without comparing.</summary>
/// <remarks>
/// The next page is read while the current one is written. Pages are written in order, so a partition's deletions are durable before the
/// rows that they shadow.
/// </remarks>
internal sealed class RangeCopy(ReplicaRequests replicas, ExchangeFigures figures, TreeRequestHead head, RowDelivery delivery, Func<Task> pace)
{
    /// <summary>How many rows a source may send beyond twice its announced count.</summary>
    private const int UnexpectedMax = 1_000_000;

    /// <param name="expected">The source's announced row count; null if unknown.</param>
    /// <returns>The rest of the range, if its size was unknown and the row limit was reached; otherwise null.</returns>
    /// <exception cref="ExchangeFailedException">The source sent far more than announced, or a request failed.</exception>
    public async Task<KeyRange?> RunAsync(KeyRange range, NodeId source, NodeId target, long? expected)
    {
        // Allow for concurrent writes, but do not trust a source that never ends.
        var left = checked((2 * Math.Min(expected ?? 0, long.MaxValue / 4)) + UnexpectedMax);
        var reading = ReadAsync(range, source, delivery.WantedBytes(target));
        while (true)
        {
            var pages = await reading;
            var (rows, next) = (pages.Sum(static one => one.Rows), pages[^1].Next);
            figures.Count(rowsRead: rows, rowsDifferent: rows);
            left -= rows;
            if (left < 0 && expected is not null)
            {
                throw new ExchangeFailedException($"{source} reported {expected} rows but keeps sending more.");
            }

            var wantedBytes = delivery.WantedBytes(target);
            var writing = delivery.SendAsync(target, pages);
            if (next is null || left < 0)
            {
                await writing;
                return next is null ? null : range with { Lower = next };
            }

            reading = ReadAsync(range with { Lower = next }, source, wantedBytes);

            // Wait for the read first, so that it has ended even if the write throws.
            await Tasks.EndOf(reading);
            await writing;
            await pace();
        }
    }

    /// <summary>Reads one page, and more until they have the wanted size.</summary>
    private async Task<List<FetchedRows>> ReadAsync(KeyRange range, NodeId source, int wantedBytes)
    {
        List<FetchedRows> pages = [];
        while (true)
        {
            var answer = await replicas.AskAsync(source, Verb.RowScan, new TreeRangeRequest(head, range).ToBytes());
            var page = FetchedRows.OfPage(answer, range);
            pages.Add(page);
            wantedBytes -= page.Entries.Length;
            if (wantedBytes <= 0 || page.Next is null)
            {
                return pages;
            }

            range = range with { Lower = page.Next };
        }
    }
}
