using Coterie.Clients;

namespace Shop;

/// <summary>One unit of a product in a cart. Each has its own id, so that adding twice adds two, and a retry adds one.</summary>
public sealed record CartLine(Guid Line, string Product);

public sealed record Item(string Product, decimal Price);

public sealed record Order(Guid Id, Dictionary<Guid, Item> Lines)
{
    public decimal Total => Lines.Values.Sum(item => item.Price);
}

/// <summary>The shop's data. Every write here is safe to repeat, so the client hides a node's death from all of them.</summary>
public sealed class Store(CoterieClient db)
{
    public static IReadOnlyDictionary<string, decimal> Prices { get; } = new Dictionary<string, decimal> { ["tea"] = 3.50m, ["coffee"] = 4.20m, ["cocoa"] = 2.90m };

    public async Task CreateSchemaAsync()
    {
        await db.ExecuteAsync($$"""CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}""");
        await db.ExecuteAsync($"CREATE TABLE IF NOT EXISTS cart_lines (customer uuid, line uuid, product text, PRIMARY KEY (customer, line))");
        await db.ExecuteAsync($"CREATE TYPE IF NOT EXISTS item (product text, price decimal)");
        await db.ExecuteAsync($"CREATE TABLE IF NOT EXISTS orders (customer uuid, id uuid, lines map<uuid, frozen<item>>, PRIMARY KEY (customer, id))");
    }

    public Task AddAsync(Guid customer, string product, CancellationToken cancellation) =>
        db.ExecuteAsync($"INSERT INTO cart_lines (customer, line, product) VALUES ({customer}, {Guid.CreateVersion7()}, {product})", cancellation);

    public ValueTask<List<CartLine>> CartAsync(Guid customer, CancellationToken cancellation) =>
        db.QueryAsync<CartLine>($"SELECT * FROM cart_lines WHERE customer = {customer}", cancellation).ToListAsync(cancellation);

    public Task<Page<Order>> OrdersAsync(Guid customer, string? page, CancellationToken cancellation) =>
        db.QueryPageAsync<Order>($"SELECT * FROM orders WHERE customer = {customer} ORDER BY id DESC", page, new RequestOptions { PageSize = 10 }, cancellation);

    /// <summary>Turns the cart into an order. Returns null if the cart is empty.</summary>
    /// <remarks>
    /// The logged batch writes the order and removes its lines together. It removes only the lines that were read, so one that another device adds
    /// meanwhile stays in the cart. The order takes the id of its first line, and its lines merge, so a double click places one order.
    /// No line is ever lost. Checkouts that race with an addition may put a line in two orders; preventing that takes a conditional write.
    /// </remarks>
    public async Task<Order?> CheckOutAsync(Guid customer, CancellationToken cancellation)
    {
        if (await CartAsync(customer, cancellation) is not [var first, ..] cart)
        {
            return null;
        }

        var order = new Order(first.Line, cart.ToDictionary(line => line.Line, line => new Item(line.Product, Prices[line.Product])));
        await db.ExecuteAsync(
            CqlStatement.Batch(
                $"UPDATE orders SET lines = lines + {order.Lines} WHERE customer = {customer} AND id = {order.Id}",
                $"DELETE FROM cart_lines WHERE customer = {customer} AND line IN {order.Lines.Keys}"),
            cancellation);
        return order;
    }
}
