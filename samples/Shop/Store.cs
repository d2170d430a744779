using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Carts;
using Coterie.Clients.Schema;

namespace Shop;

public sealed record Item(string Product, decimal Price);

/// <summary>An order with the prices of its day. It is stored as JSON.</summary>
public sealed record Order(Guid Id, Dictionary<Guid, Item> Lines)
{
    public decimal Total => Lines.Values.Sum(item => item.Price);
}

/// <summary>The shop's data. Every write here is safe to repeat, so the client hides a node's death from all of them.</summary>
public sealed class Store(CoterieClient db)
{
    /// <summary><see cref="CartStore"/> would create the first table too, but without a feed.</summary>
    private static readonly SchemaScript[] Scripts =
    [
        new("checkouts", """
            CREATE TABLE IF NOT EXISTS checkouts (customer text, kind text, id uuid, sku text,
                lines frozen<map<text, frozen<set<uuid>>>>, details text, PRIMARY KEY (customer, kind, id, sku))
            WITH feed = {'shards': 4}
            """),
        new("sales", "CREATE TABLE IF NOT EXISTS sold_lines (product text, line uuid, price decimal, PRIMARY KEY (product, line))"),
    ];

    public static IReadOnlyDictionary<string, decimal> Prices { get; } = new Dictionary<string, decimal> { ["tea"] = 3.50m, ["coffee"] = 4.20m, ["cocoa"] = 2.90m };

    public CartStore Carts { get; } = new(db, "carts") { OrdersTable = "checkouts" };

    public async Task CreateSchemaAsync()
    {
        await db.ExecuteAsync($$"""CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}""");
        await new SchemaMigrator(db).ApplyAsync(Scripts);
        await Carts.CreateTableAsync();
    }

    public async Task<OrderPage> OrdersAsync(string customer, string? token, CancellationToken cancellation)
    {
        var page = await db.QueryPageAsync<Order?>(
            $"SELECT details FROM checkouts WHERE customer = {customer} AND kind = 'order' ORDER BY kind DESC, id DESC",
            token,
            new RequestOptions { PageSize = 10 },
            cancellation);

        // A checkout that got no lines has no details.
        return new OrderPage([.. page.Rows.OfType<Order>()], page.NextToken);
    }

    /// <summary>Orders the lines that the customer has seen. One that another device has added since stays in the cart.</summary>
    /// <param name="id">It comes with the customer's page, so a double click or a retry places one order.</param>
    public Task<CartOrder?> CheckOutAsync(Cart seen, Guid id, CancellationToken cancellation) =>
        Carts.PlaceOrderAsync(seen, id, ordered => JsonSerializer.Serialize(new Order(id, ItemsOf(ordered))), cancellation);

    private static Dictionary<Guid, Item> ItemsOf(Cart cart) =>
        cart.Lines.ToDictionary(line => line.Line, line => new Item(line.Sku, Prices[line.Sku]));
}

public sealed record OrderPage(Order[] Orders, string? Next);
