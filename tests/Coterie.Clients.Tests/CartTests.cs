using System.Text.Json;
using Coterie.Clients.Carts;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>A phone and a laptop share a cart. The phone's clock is an hour slow.</summary>
public sealed class CartTests(Database database) : IAsyncLifetime
{
    private static readonly long Now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * 1_000;

    private readonly string _customer = Guid.NewGuid().ToString();
    private readonly CartStore _laptop = new(database.Client, "carts", new RequestOptions { Timestamp = Now });
    private readonly CartStore _phone = new(database.Client, "carts", new RequestOptions { Timestamp = Now - 3_600_000_000 });

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(database.IsCoterie, "Only Coterie has add-wins tables");
        await _laptop.CreateTableAsync(Cancel);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task An_ordinary_table_of_the_same_name_is_refused()
    {
        var table = await database.TableAsync("(customer text, sku text, line uuid, PRIMARY KEY (customer, sku, line))");
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => new CartStore(database.Client, $"{table}".Trim('"')).CreateTableAsync(Cancel));
        Assert.Contains("exists without conflicts = 'add_wins'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_checkout_writes_the_order_and_leaves_what_was_added_since_the_cart_was_read()
    {
        await AddAsync(_laptop, "tea", 2);
        await AddAsync(_laptop, "cocoa");
        var seen = JsonSerializer.Deserialize<Cart>(JsonSerializer.Serialize(await ReadAsync()))!;
        await AddAsync(_phone, "coffee");
        await AddAsync(_phone, "tea");

        var order = await OrderAsync(seen);

        Assert.Equal("coffee 1, tea 1", await ContentsAsync());
        Assert.Equal(seen.Quantities, order!.Cart.Quantities);
    }

    [Fact]
    public async Task Two_devices_that_raise_a_quantity_both_count()
    {
        await AddAsync(_laptop, "tea");
        await Task.WhenAll(AddAsync(_laptop, "tea"), AddAsync(_phone, "tea"));
        Assert.Equal("tea 3", await ContentsAsync());
    }

    [Fact]
    public async Task A_slow_clock_removes_an_item_and_adds_it_again()
    {
        await AddAsync(_laptop, "tea");
        await _phone.RemoveAsync(await ReadAsync(), "tea", Cancel);
        Assert.Equal("", await ContentsAsync());
        await AddAsync(_phone, "tea");
        Assert.Equal("tea 1", await ContentsAsync());
    }

    [Fact]
    public async Task A_repeated_addition_counts_once_and_does_not_undo_a_removal()
    {
        var id = Guid.NewGuid();
        await _phone.AddAsync(_customer, "tea", 3, id, Cancel);
        await _phone.AddAsync(_customer, "tea", 3, id, Cancel);
        Assert.Equal("tea 3", await ContentsAsync());

        await _phone.RemoveAsync(await ReadAsync(), "tea", Cancel);
        await _laptop.AddAsync(_customer, "tea", 3, id, Cancel);
        Assert.Equal("", await ContentsAsync());
    }

    [Fact]
    public async Task Additions_with_consecutive_ids_share_no_line()
    {
        for (var id = 0; id < 4; id++)
        {
            await _laptop.AddAsync(_customer, "tea", 5, new Guid($"00000000-0000-0000-0000-00000000000{id}"), Cancel);
        }

        Assert.Equal("tea 20", await ContentsAsync());
    }

    [Theory]
    [InlineData(4, 4, 4)]
    [InlineData(4, 2, 2)]
    [InlineData(0, 3, 0)]
    [InlineData(9, 5, 5)]
    public async Task Concurrent_lowerings_give_the_lower_quantity_and_leave_a_later_addition(int first, int second, int left)
    {
        await AddAsync(_laptop, "tea", 5);
        var seen = await ReadAsync();
        await _laptop.LowerAsync(seen, "tea", first, Cancel);
        await AddAsync(_laptop, "tea");
        await _phone.LowerAsync(new Cart(_customer, [.. seen.Lines.Reverse()]), "tea", second, Cancel);

        Assert.Equal($"tea {left + 1}", await ContentsAsync());
    }

    [Fact]
    public async Task The_largest_addition_is_read_and_checked_out_whole_and_a_larger_one_is_refused()
    {
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => AddAsync(_laptop, "tea", CartStore.QuantityMax + 1));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => AddAsync(_laptop, "tea", 0));
        await AddAsync(_laptop, "tea", CartStore.QuantityMax);
        await AddAsync(_laptop, "cocoa");
        Assert.Equal($"cocoa 1, tea {CartStore.QuantityMax}", await ContentsAsync());

        await OrderAsync(await ReadAsync());
        Assert.Equal("", await ContentsAsync());
    }

    /// <summary>The example of docs/guide/carts/siblings.md.</summary>
    [Fact]
    public async Task Concurrent_versions_of_a_value_are_kept_as_siblings_until_one_replaces_both()
    {
        var db = database.Client;
        var notes = await database.TableAsync("(id text, version uuid, body text, PRIMARY KEY (id, version)) WITH conflicts = 'add_wins'");
        await ReplaceAsync([], "tea");
        var seen = await VersionsAsync();
        await ReplaceAsync(seen, "tea, milk");
        await ReplaceAsync(seen, "tea, sugar");
        var siblings = await VersionsAsync();
        Assert.Equal(["tea, milk", "tea, sugar"], siblings.Select(static one => one.Body).Order());

        await ReplaceAsync(siblings, "tea, milk, sugar");
        Assert.Equal("tea, milk, sugar", Assert.Single(await VersionsAsync()).Body);

        ValueTask<List<(Guid Version, string Body)>> VersionsAsync() =>
            db.QueryAsync<(Guid, string)>($"SELECT version, body FROM {notes} WHERE id = 'list'", Cancel).ToListAsync(Cancel);

        Task ReplaceAsync(List<(Guid Version, string Body)> old, string body) => db.ExecuteAsync(
            CqlStatement.UnloggedBatch(
                $"DELETE FROM {notes} WHERE id = 'list' AND version IN {old.ConvertAll(static one => one.Version)}",
                $"INSERT INTO {notes} (id, version, body) VALUES ('list', {Guid.NewGuid()}, {body})"),
            Cancel);
    }

    private Task AddAsync(CartStore device, string sku, int quantity = 1) => device.AddAsync(_customer, sku, quantity, cancellationToken: Cancel);

    private async Task<CartOrder?> OrderAsync(Cart seen)
    {
        var store = new CartStore(database.Client, "carts") { OrdersTable = "cart_orders" };
        await store.CreateTableAsync(Cancel);
        return await store.PlaceOrderAsync(seen, Guid.NewGuid(), cancellationToken: Cancel);
    }

    private Task<Cart> ReadAsync() => _laptop.ReadAsync(_customer, Cancel);

    private async Task<string> ContentsAsync() => string.Join(", ", (await ReadAsync()).Quantities.Select(static one => $"{one.Key} {one.Value}"));
}
