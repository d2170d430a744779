using Coterie.Clients;
using Coterie.Clients.Carts;

namespace Shop;

public sealed record Item(string Product, decimal Price);

public sealed record Order(Guid Id, Dictionary<Guid, Item> Lines)
{
    public decimal Total => Lines.Values.Sum(item => item.Price);
}

/// <summary>The shop's data. Every write here is safe to repeat, so the client hides a node's death from all of them.</summary>
public sealed class Store(CoterieClient db)
{
    public static IReadOnlyDictionary<string, decimal> Prices { get; } = new Dictionary<string, decimal> { ["tea"] = 3.50m, ["coffee"] = 4.20m, ["cocoa"] = 2.90m };

    public CartStore Carts { get; } = new(db);

    public async Task CreateSchemaAsync()
    {
        await db.ExecuteAsync($$"""CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}""");
        await Carts.CreateTableAsync();
        await db.ExecuteAsync($"CREATE TYPE IF NOT EXISTS item (product text, price decimal)");
        await db.ExecuteAsync($$"""
            CREATE TABLE IF NOT EXISTS orders (customer text, id uuid, lines map<uuid, frozen<item>>, PRIMARY KEY (customer, id))
            WITH feed = {'shards': 4, 'keep_seconds': 7776000}
            """);
    }

    public Task<Page<Order>> OrdersAsync(string customer, string? page, CancellationToken cancellation) =>
        db.QueryPageAsync<Order>($"SELECT * FROM orders WHERE customer = {customer} ORDER BY id DESC", page, new RequestOptions { PageSize = 10 }, cancellation);

    /// <summary>Turns the lines that the customer has seen into an order. One that another device has added since stays in the cart.</summary>
    /// <remarks>
    /// The order takes the id of its oldest line, and its lines merge, so a double click places one order. No line is ever lost. Two devices that
    /// check out different views of a cart may put a line in two orders; preventing that takes a conditional write.
    /// </remarks>
    public Task CheckOutAsync(Cart seen, CancellationToken cancellation)
    {
        var lines = seen.Lines.ToDictionary(line => line.Line, line => new Item(line.Sku, Prices[line.Sku]));
        return Carts.CheckOutAsync(
            seen, [$"UPDATE orders SET lines = lines + {lines} WHERE customer = {seen.Customer} AND id = {lines.Keys.DefaultIfEmpty().Min()}"], cancellation);
    }
}
