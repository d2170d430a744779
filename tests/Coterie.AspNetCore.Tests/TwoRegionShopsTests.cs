using System.Diagnostics;
using System.Net;
using Coterie.Clients.Carts;
using Coterie.Processes.Fixtures;

namespace Coterie.AspNetCore.Tests;

/// <summary>Each of two regions has three node processes and an instance of samples/Shop. Each customer has a device in both.</summary>
public sealed class TwoRegionShopsTests : IDisposable
{
    private const int Customers = 5;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(70);
    private static readonly TimeSpan Cut = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(20));
    private readonly TemporaryDirectory _home = new();
    private readonly List<HttpClient> _customers = [.. Enumerable.Range(0, Customers).Select(static _ => ShopDevice.NewCustomer())];
    private readonly ShopLedger _ledger = new();

    public void Dispose()
    {
        _customers.ForEach(static customer => customer.Dispose());
        _home.Dispose();
        _limit.Dispose();
    }

    [Fact]
    [Long]
    public async Task Both_regions_take_carts_through_a_cut_of_five_minutes_and_everything_adds_up()
    {
        await using var regions = await TwoRegions.StartAsync(3, "shop", "--Timeouts:Write=20s", "--Timeouts:Read=20s");
        using var east = await StartShopAsync(regions.East[0]);
        using var west = await StartShopAsync(regions.West[0]);
        await regions.SetLinkAsync(RoundTrip, isCut: false);
        List<ShopDevice> devices = [.. DevicesAt(east), .. DevicesAt(west)];
        await Task.WhenAll(DevicesAt(east).Select(static device => device.GetAsync<CartLine[]>("/cart")));
        await SettleAsync(regions);
        await Task.WhenAll(devices.Select(async (device, seed) =>
            await device.PostAsync($"/checkout?id={Guid.NewGuid()}", await _ledger.ShopAsync(device, new Random(seed)))));

        await regions.SetLinkAsync(RoundTrip, isCut: true);
        await Task.WhenAll(devices.Select(ShopThroughHalfOfCutAsync));
        await west.RestartAsync(_limit.Token);
        var refused = await Task.WhenAll(devices.Select(FailToCheckOutAsync));
        await Task.WhenAll(devices.Select(ShopThroughHalfOfCutAsync));

        await regions.SetLinkAsync(RoundTrip, isCut: false);
        await SettleAsync(regions);
        await Task.WhenAll(refused.Select(static repeat => repeat()));
        await SettleAsync(regions);
        var orderedMin = refused.Length * (int)(Cut / Pace) / 4;
        await _ledger.AssertAddsUpAsync(DevicesAt(east), orderedMin, _limit.Token);
        await _ledger.AssertAddsUpAsync(DevicesAt(west), orderedMin, _limit.Token);
    }

    /// <summary>Waits until both regions have had every write, by a repair of all replicas.</summary>
    private static Task SettleAsync(TwoRegions regions) => Until.TrueAsync("the regions have caught up", async () =>
        await regions.MetricAsync("coterie_hints_waiting") == 0
        && (await CoterieCommand.RunAsync("repair", "--contact", regions.East[0].Admin.ToString())).ExitCode == 0);

    /// <summary>
    /// Asserts that a checkout fails while the regions are cut apart: it needs a majority of all copies, which neither region has.
    /// Returns a function that repeats the same request.
    /// </summary>
    private static async Task<Func<Task>> FailToCheckOutAsync(ShopDevice device)
    {
        var (path, seen) = ($"/checkout?id={Guid.NewGuid()}", await device.GetAsync<CartLine[]>("/cart"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await device.TryPostAsync(path, seen));
        return () => device.PostAsync(path, seen);
    }

    private async Task ShopThroughHalfOfCutAsync(ShopDevice device, int seed)
    {
        var random = new Random(seed);
        using var pace = new PeriodicTimer(Pace);
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Cut / 2; await pace.WaitForNextTickAsync(_limit.Token))
        {
            await _ledger.ShopAsync(device, random);
        }
    }

    private List<ShopDevice> DevicesAt(SampleProcess shop) =>
        _customers.ConvertAll(customer => new ShopDevice(customer, [shop], _limit.Token));

    private async Task<SampleProcess> StartShopAsync(NodeConfiguration contact)
    {
        var shop = new SampleProcess(typeof(Shop.Store), $"Contact Points={contact.Cql};Timeout=60", _home.Path);
        await shop.StartAsync(_limit.Token);
        return shop;
    }
}
