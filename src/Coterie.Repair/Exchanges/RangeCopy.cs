using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Gives one side all that the other has in a range, page by page, without comparing.</summary>
/// <remarks>
/// The next page is read while one is written. Written they are one after the other: a partition's deletions are durable before the rows that they shadow, which lie behind them.
/// </remarks>
internal sealed class RangeCopy(ReplicaRequests replicas, ExchangeFigures figures, TreeRequestHead head, RowDelivery delivery, Func<Task> pace)
{
    /// <summary>Rows that a side may have more than twice of what it said.</summary>
    private const int UnexpectedMax = 1_000_000;

    /// <param name="expected">What the source has said that it has; null: it has not said.</param>
    /// <returns>What is left of the range, of which nobody has said how much there is; null: nothing.</returns>
    /// <exception cref="ExchangeFailedException">The source sends more than it has said, or one of the two did not answer, or refused.</exception>
    public async Task<KeyRange?> RunAsync(KeyRange range, NodeId source, NodeId target, long? expected)
    {
        // What comes in meanwhile is copied too; a source that never ends is not believed.
        var left = checked((2 * Math.Min(expected ?? 0, long.MaxValue / 4)) + UnexpectedMax);
        var reading = ReadAsync(range, source);
        while (true)
        {
            var page = await reading;
            figures.Count(rowsRead: page.Rows, rowsDifferent: page.Rows);
            left -= page.Rows;
            if (left < 0 && expected is not null)
            {
                throw new ExchangeFailedException($"{source} reported {expected} rows but keeps sending more.");
            }

            var writing = delivery.SendAsync(target, page);
            if (page.Next is not { } next || left < 0)
            {
                await writing;
                return page.Next is null ? null : range with { Lower = page.Next };
            }

            reading = ReadAsync(range with { Lower = next }, source);

            // Whatever becomes of the one, the other has ended before this does.
            await ReplicaRequests.EndOf(reading);
            await writing;
            await pace();
        }
    }

    private async Task<FetchedRows> ReadAsync(KeyRange range, NodeId source) =>
        FetchedRows.OfPage(await replicas.AskAsync(source, Verb.RowScan, new TreeRangeRequest(head, range).ToBytes()), range);
}
