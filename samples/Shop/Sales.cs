using Coterie.AspNetCore;
using Coterie.Clients;
using Coterie.Clients.Feeds;

namespace Shop;

/// <summary>A row of the table <c>checkouts</c>.</summary>
/// <param name="Details">Null for a claim, and for a checkout that got no lines.</param>
public sealed record Checkout(Order? Details);

public sealed record ProductSales(string Product, long Units, decimal Revenue);

/// <summary>A projection of the orders by product, which follows their feed. The shop's instances share the work.</summary>
public sealed class Sales(CoterieClient db) : IFeedHandler<Checkout>, IFeedProjection<Checkout>
{
    public IAsyncEnumerable<ProductSales> ReadAsync(CancellationToken cancellation) => db.QueryAsync<ProductSales>(
        $"SELECT product, count(*) AS units, sum(price) AS revenue FROM sold_lines GROUP BY product", cancellation);

    public Task HandleAsync(FeedRecord<Checkout> record, CancellationToken cancellationToken) => AddAsync(record.Row, cancellationToken);

    /// <summary>The shop never changes or deletes an order, so there is nothing to remove first.</summary>
    public Task RebuildAsync(IAsyncEnumerable<Checkout> rows, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(rows, cancellationToken, async (row, cancellation) => await AddAsync(row, cancellation));

    /// <summary>An order may come twice, so each line is a row of its own, and not an increment.</summary>
    private async Task AddAsync(Checkout checkout, CancellationToken cancellation)
    {
        foreach (var (line, (product, price)) in checkout.Details?.Lines ?? [])
        {
            await db.ExecuteAsync($"INSERT INTO sold_lines (product, line, price) VALUES ({product}, {line}, {price})", cancellation);
        }
    }
}
