using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using Coterie.Clients.Carts;
using Coterie.Testing;
using Shop;

namespace Coterie.AspNetCore.Tests;

/// <summary>Each customer shops on two devices, and each request goes to either of two instances of samples/Shop.</summary>
public sealed class TwoShopsTests : IDisposable
{
    private const int Customers = 3;
    private const int CheckoutsOfStep = 20;

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(15));
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory();
    private readonly List<ShopProcess> _shops = [];
    private readonly List<Task> _devices = [];
    private readonly ConcurrentBag<string> _added = [];
    private readonly ConcurrentBag<CartLine> _removed = [];
    private readonly SemaphoreSlim _turns = new(0);
    private readonly SemaphoreSlim _checkouts = new(0);
    private volatile bool _isOver;

    public void Dispose()
    {
        _limit.Cancel();
        _shops.ForEach(static shop => shop.Dispose());
        _home.Delete(recursive: true);
        Array.ForEach<IDisposable>([_limit, _turns, _checkouts], static one => one.Dispose());
    }

    [Fact]
    [Integration]
    public async Task Carts_orders_and_sales_add_up_after_nodes_and_instances_were_killed_and_cut_off()
    {
        await using var cluster = await CoterieCluster.StartAsync(3);
        var connection = $"{cluster.ConnectionString};Timeout=90;Max Attempts=100";
        _shops.AddRange(new(connection, _home.FullName), new(connection, _home.FullName));
        await _shops[0].StartAsync(_limit.Token);
        await _shops[1].StartAsync(_limit.Token);
        var customers = Enumerable.Range(0, Customers).Select(static _ => NewBrowser()).ToList();
        await Task.WhenAll(customers.Select(customer => GetAsync<CartLine[]>(customer, "/cart")));
        _devices.AddRange(customers.Concat(customers).Select(ShopAsync));

        await WhileShoppingAsync(cluster.Nodes[0].KillAsync);
        await WhileShoppingAsync(() => RestartAsync(_shops[0]));
        await WhileShoppingAsync(() => cluster.Nodes[0].StartAsync());
        await WhileShoppingAsync(cluster.Nodes[1].CutOffAsync);
        await WhileShoppingAsync(() => RestartAsync(_shops[1]));
        await WhileShoppingAsync(cluster.Nodes[1].ReconnectAsync);
        await WhileShoppingAsync(() => _shops[0].SignalAsync("STOP"));
        await WhileShoppingAsync(() => _shops[0].SignalAsync("CONT"));
        _isOver = true;
        _turns.Release(_devices.Count);
        await Task.WhenAll(_devices);

        var (carts, ordered) = (new List<CartLine>(), new List<CartLine>());
        foreach (var customer in customers)
        {
            carts.AddRange(await GetAsync<CartLine[]>(customer, "/cart"));
            for (var page = new OrderPage([], ""); page.Next is not null;)
            {
                page = await GetAsync<OrderPage>(customer, $"/orders?page={page.Next}");
                ordered.AddRange(page.Orders.SelectMany(
                    static order => order.Lines, static (_, one) => new CartLine(one.Value.Product, one.Key)));
            }
        }

        Assert.InRange(ordered.Count, CheckoutsOfStep, _added.Count);
        Assert.Distinct(ordered.Concat(carts));
        Assert.Empty(carts.Intersect(_removed));
        Assert.Equal(_added.Order(), ordered.Union(carts).Union(_removed).Select(static line => line.Sku).Order());
        var sold = ordered.CountBy(static line => line.Sku)
            .Select(static one => new ProductSales(one.Key, one.Value, one.Value * Store.Prices[one.Key])).ToHashSet();
        while (!sold.SetEquals(await GetAsync<ProductSales[]>(customers[0], "/sales")))
        {
            await Task.Delay(250, _limit.Token);
        }

        customers.ForEach(static customer => customer.Dispose());
    }

    private static HttpClient NewBrowser() => new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });

    private async Task RestartAsync(ShopProcess shop)
    {
        await shop.SignalAsync("KILL");
        shop.Dispose();
        await shop.StartAsync(_limit.Token);
    }

    /// <summary>Causes the fault while requests are running, and returns when a fixed number of checkouts has succeeded.</summary>
    private async Task WhileShoppingAsync(Func<Task> fault)
    {
        _turns.Release(CheckoutsOfStep);
        for (var done = 0; done < CheckoutsOfStep; done++)
        {
            await await Task.WhenAny([_checkouts.WaitAsync(_limit.Token), .. _devices]);
            await (done == 0 ? fault() : Task.CompletedTask);
        }
    }

    private async Task ShopAsync(HttpClient customer, int device)
    {
        var random = new Random(device);
        while (await _turns.WaitAsync(Timeout.Infinite, _limit.Token) && !_isOver)
        {
            await AddAsync();
            var seen = await GetAsync<CartLine[]>(customer, "/cart");
            await AddAsync();
            if (random.Next(3) == 0 && seen is [var line, ..])
            {
                await PostAsync(customer, $"/cart/{line.Sku}/less?line={line.Line}");
                _removed.Add(line);
            }

            await PostAsync(customer, $"/checkout?id={Guid.NewGuid()}", seen);
            _checkouts.Release();
        }

        Task AddAsync()
        {
            var product = Store.Prices.Keys.ElementAt(random.Next(Store.Prices.Count));
            _added.Add(product);
            return PostAsync(customer, $"/cart/{product}?id={Guid.NewGuid()}");
        }
    }

    private async Task<T> GetAsync<T>(HttpClient customer, string path) =>
        (await (await SendAsync(path, customer.GetAsync)).Content.ReadFromJsonAsync<T>())!;

    private Task PostAsync(HttpClient customer, string path, params CartLine[] shown) => SendAsync(path, (url, stop) =>
        customer.PostAsync(url, new FormUrlEncodedContent(shown.Select(static line => KeyValuePair.Create("line", $"{line.Line}"))), stop));

    /// <summary>Repeats a request at the other instance, with growing patience, until one serves it.</summary>
    private async Task<HttpResponseMessage> SendAsync(string path, Func<Uri, CancellationToken, Task<HttpResponseMessage>> send)
    {
        for (var (attempt, first) = (1, Random.Shared.Next(2)); ; attempt++)
        {
            _limit.Token.ThrowIfCancellationRequested();
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(attempt));
            try
            {
                var response = await send(new Uri(_shops[(first + attempt) % 2].Url, path), patience.Token);
                if (response.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout))
                {
                    Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.Found, $"{path}: {response.StatusCode}");
                    return response;
                }
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException or System.Net.Sockets.SocketException)
            {
                // The instance is dead, frozen or slow.
            }
        }
    }
}
