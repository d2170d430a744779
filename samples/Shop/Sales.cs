using Coterie.Clients;
using Coterie.Clients.Feeds;

namespace Shop;

/// <summary>A projection of the orders by product, which follows their feed. The shop's instances share the work.</summary>
public sealed class Sales(CoterieClient db) : BackgroundService
{
    private readonly FeedProcessor<Change> _processor = new(new FeedReader<Change>(db, "orders"), "sales");

    public async Task CreateSchemaAsync()
    {
        await db.ExecuteAsync($"CREATE TABLE IF NOT EXISTS sales (product text, line uuid, price decimal, PRIMARY KEY (product, line))");
        await _processor.CreateTableAsync();
    }

    public IAsyncEnumerable<ProductSales> ReadAsync(CancellationToken cancellation) =>
        db.QueryAsync<ProductSales>($"SELECT product, count(*) AS units, sum(price) AS revenue FROM sales GROUP BY product", cancellation);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => _processor.RunAsync(ApplyAsync, stoppingToken);

    /// <summary>
    /// A record may come twice, so each line is a row of its own, and not an increment. A late record follows newer ones, so the row takes the
    /// record's timestamp. The shop never deletes an order.
    /// </summary>
    private async Task ApplyAsync(FeedRecord<Change> record, CancellationToken cancellation)
    {
        var options = new RequestOptions { Timestamp = record.Timestamp };
        foreach (var (line, item) in record.Row.Lines)
        {
            await db.ExecuteAsync($"INSERT INTO sales (product, line, price) VALUES ({item.Product}, {line}, {item.Price})", options, cancellation);
        }
    }

    /// <param name="Lines">The lines that one write has added to an order.</param>
    private sealed record Change(Dictionary<Guid, Item> Lines);
}

public sealed record ProductSales(string Product, long Units, decimal Revenue);
