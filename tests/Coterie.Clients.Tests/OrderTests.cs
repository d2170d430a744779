using Coterie.Clients.Carts;
using Coterie.Testing;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>Tests checkouts and orders step by step. The simulator's <c>checkouts</c> run covers races and faults.</summary>
public sealed class OrderTests(Database database) : IAsyncLifetime
{
    private readonly CartStore _carts = StoreOf(database.Client);
    private readonly string _customer = $"{Guid.NewGuid()}";
    private readonly Guid _id = Guid.NewGuid();

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(database.IsCoterie, "Only Coterie has add-wins tables");
        await _carts.CreateTableAsync(Cancel);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_repeated_id_returns_the_stored_order_and_leaves_a_larger_view_in_the_cart()
    {
        await _carts.PlaceOrderAsync(await AddAsync("tea"), _id, Products);

        var again = await _carts.PlaceOrderAsync(await AddAsync("coffee"), _id, Products);

        Assert.Equal(("tea", "tea"), (Products(again!.Cart), again.Details));
        Assert.Equal("coffee", Products(await _carts.ReadAsync(_customer)));
    }

    [Fact]
    public async Task A_stale_or_forged_view_orders_only_what_is_in_the_cart()
    {
        await AddAsync("tea");
        var seen = await AddAsync("coffee");
        await _carts.RemoveAsync(seen, "tea");

        var order = await _carts.PlaceOrderAsync(new Cart(_customer, [.. seen.Lines, .. seen.Lines, new("gold", _id)]), _id);

        Assert.Equal("coffee", Products(order!.Cart));
    }

    [Fact]
    public async Task An_id_that_got_no_lines_never_gets_any()
    {
        Assert.Null(await _carts.PlaceOrderAsync(new Cart(_customer, []), _id));
        Assert.Null(await _carts.PlaceOrderAsync(await AddAsync("tea"), _id));
        Assert.Null(await _carts.ReadOrderAsync(_customer, _id));
        Assert.Empty(await _carts.ReadOrdersAsync(_customer).ToListAsync());
    }

    /// <summary>Both products have the same line id, as happens when an application uses one id for two additions.</summary>
    [Fact]
    public async Task After_a_crash_before_the_deletion_ordered_lines_are_hidden_and_not_ordered_again()
    {
        var (older, newer) = (await AddAsync("tea", id: _id), await AddAsync("coffee", id: _id));
        await new OrderTable(database.Client, new CqlName("placed"), new()).PlaceAsync(older, _id, null, Cancel);

        Assert.Equal("coffee", Products(await _carts.ReadAsync(_customer)));
        Assert.Equal("coffee", (await _carts.PlaceOrderAsync(newer, Guid.NewGuid(), Products))!.Details);
    }

    [Fact]
    public async Task A_lost_response_to_the_batch_gives_one_order()
    {
        var link = new FaultyLink();
        await using var db = link.Connect(database.Options());

        var order = await StoreOf(db).PlaceOrderAsync(await AddAsync("tea"), _id, _ =>
        {
            link.ReplaceNext(static _ => null);
            return null;
        });

        Assert.Equal("tea", Products(order!.Cart));
        Assert.Single(await _carts.ReadOrdersAsync(_customer).ToListAsync());
    }

    [Fact]
    public async Task An_order_can_have_the_stated_number_of_lines_and_no_more()
    {
        var full = new Cart(_customer, []);
        while (full.Lines.Count < CartStore.OrderLinesMax)
        {
            full = await AddAsync("tea", CartStore.QuantityMax);
        }

        await Assert.ThrowsAsync<ArgumentException>(async () => await _carts.PlaceOrderAsync(await AddAsync("coffee"), _id));
        await _carts.PlaceOrderAsync(full, _id);

        Assert.Equal(CartStore.OrderLinesMax, (await _carts.ReadOrderAsync(_customer, _id))!.Cart.Lines.Count);
        Assert.Equal("coffee", Products(await _carts.ReadAsync(_customer)));
    }

    [Fact]
    public async Task Ways_around_the_claims_are_refused()
    {
        var seen = await AddAsync("tea");
        var expiring = await database.TableAsync(
            "(customer text, kind text, id uuid, sku text, PRIMARY KEY (customer, kind, id, sku)) WITH default_time_to_live = 60");
        var wrong = new CartStore(database.Client, "placing") { OrdersTable = $"{expiring}".Trim('"') };

        await Assert.ThrowsAsync<InvalidOperationException>(() => wrong.CreateTableAsync());
        await Assert.ThrowsAsync<InvalidOperationException>(() => new CartStore(database.Client, "placing").PlaceOrderAsync(seen, _id));
    }

    [Fact]
    public async Task Only_checkout_needs_a_majority()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { InMemory = true, Keyspace = "k" });
        await cluster.ExecuteAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await using var db = new CoterieClient(Patient($"{cluster.ConnectionString};Consistency=One"));
        var carts = StoreOf(db);
        await carts.CreateTableAsync();
        await db.ExecuteAsync($"SELECT * FROM placed", new RequestOptions { Consistency = Consistency.All });
        await Task.WhenAll(cluster.Nodes.Skip(1).Select(static node => node.KillAsync()));
        await cluster.WaitUntilSettledAsync(Cancel);

        await carts.AddAsync(_customer, "tea");
        await Assert.ThrowsAsync<NotAppliedException>(() => carts.PlaceOrderAsync(new Cart(_customer, []), _id));

        Assert.Equal("tea", Products(await carts.ReadAsync(_customer)));
    }

    private static CartStore StoreOf(CoterieClient db) => new(db, "placing") { OrdersTable = "placed" };

    private static string Products(Cart cart) => string.Join(' ', cart.Lines.Select(static line => line.Sku));

    private async Task<Cart> AddAsync(string sku, int quantity = 1, Guid? id = null)
    {
        await _carts.AddAsync(_customer, sku, quantity, id);
        return await _carts.ReadAsync(_customer);
    }
}
