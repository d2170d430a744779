using System.Collections.Concurrent;
using Coterie.Clients.Carts;
using Shop;

namespace Coterie.AspNetCore.Tests;

/// <summary>Fills carts, records what was added and removed, and compares that with the shop's carts, orders and sales.</summary>
internal sealed class ShopLedger
{
    private readonly ConcurrentBag<string> _added = [];
    private readonly ConcurrentBag<CartLine> _removed = [];

    /// <summary>Adds two units, and sometimes removes one. Returns the cart as it was between the two.</summary>
    public async Task<CartLine[]> ShopAsync(ShopDevice device, Random random)
    {
        await AddAsync();
        var seen = await device.GetAsync<CartLine[]>("/cart");
        await AddAsync();
        if (random.Next(3) == 0 && seen is [var line, ..])
        {
            await device.PostAsync($"/cart/{line.Sku}/less?line={line.Line}");
            _removed.Add(line);
        }

        return seen;

        Task AddAsync()
        {
            var product = Store.Prices.Keys.ElementAt(random.Next(Store.Prices.Count));
            _added.Add(product);
            return device.PostAsync($"/cart/{product}?id={Guid.NewGuid()}");
        }
    }

    /// <summary>Asserts that the shop's carts, orders and sales agree with what was added and removed.</summary>
    /// <param name="customers">One device of each customer.</param>
    public async Task AssertAddsUpAsync(IReadOnlyList<ShopDevice> customers, int orderedMin, CancellationToken cancellation)
    {
        var (carts, ordered) = (new List<CartLine>(), new List<CartLine>());
        foreach (var customer in customers)
        {
            carts.AddRange(await customer.GetAsync<CartLine[]>("/cart"));
            for (var page = new OrderPage([], ""); page.Next is not null;)
            {
                page = await customer.GetAsync<OrderPage>($"/orders?page={page.Next}");
                ordered.AddRange(page.Orders.SelectMany(
                    static order => order.Lines, static (_, one) => new CartLine(one.Value.Product, one.Key)));
            }
        }

        Assert.InRange(ordered.Count, orderedMin, _added.Count);
        Assert.Distinct(ordered.Concat(carts));
        Assert.Empty(carts.Intersect(_removed));
        Assert.Equal(_added.Order(), ordered.Union(carts).Union(_removed).Select(static line => line.Sku).Order());
        var sold = ordered.CountBy(static line => line.Sku)
            .Select(static one => new ProductSales(one.Key, one.Value, one.Value * Store.Prices[one.Key])).ToHashSet();
        while (!sold.SetEquals(await customers[0].GetAsync<ProductSales[]>("/sales")))
        {
            await Task.Delay(250, cancellation);
        }
    }
}
