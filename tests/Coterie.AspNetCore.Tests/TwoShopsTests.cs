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
    private readonly List<SampleProcess> _shops = [];
    private readonly List<Task> _devices = [];
    private readonly ShopLedger _ledger = new();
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
        _shops.AddRange(new(typeof(Store), connection, _home.FullName), new(typeof(Store), connection, _home.FullName));
        await _shops[0].StartAsync(_limit.Token);
        await _shops[1].StartAsync(_limit.Token);
        var browsers = Enumerable.Range(0, Customers).Select(static _ => ShopDevice.NewCustomer()).ToList();
        var customers = browsers.ConvertAll(browser => new ShopDevice(browser, _shops, _limit.Token));
        await Task.WhenAll(customers.Select(static customer => customer.GetAsync<CartLine[]>("/cart")));
        _devices.AddRange(customers.Concat(customers).Select(ShopAsync));

        await WhileShoppingAsync(cluster.Nodes[0].KillAsync);
        await WhileShoppingAsync(() => _shops[0].RestartAsync(_limit.Token));
        await WhileShoppingAsync(() => cluster.Nodes[0].StartAsync());
        await WhileShoppingAsync(cluster.Nodes[1].CutOffAsync);
        await WhileShoppingAsync(() => _shops[1].RestartAsync(_limit.Token));
        await WhileShoppingAsync(cluster.Nodes[1].ReconnectAsync);
        await WhileShoppingAsync(() => _shops[0].SignalAsync("STOP"));
        await WhileShoppingAsync(() => _shops[0].SignalAsync("CONT"));
        _isOver = true;
        _turns.Release(_devices.Count);
        await Task.WhenAll(_devices);

        await _ledger.AssertAddsUpAsync(customers, orderedMin: CheckoutsOfStep, _limit.Token);
        browsers.ForEach(static browser => browser.Dispose());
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

    private async Task ShopAsync(ShopDevice device, int seed)
    {
        var random = new Random(seed);
        while (await _turns.WaitAsync(Timeout.Infinite, _limit.Token) && !_isOver)
        {
            await device.PostAsync($"/checkout?id={Guid.NewGuid()}", await _ledger.ShopAsync(device, random));
            _checkouts.Release();
        }
    }
}
