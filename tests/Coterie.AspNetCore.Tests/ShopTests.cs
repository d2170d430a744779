using System.Diagnostics;
using System.Net;
using Coterie.Clients;
using Coterie.Clients.Carts;
using Coterie.Clients.Feeds;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Shop;

namespace Coterie.AspNetCore.Tests;

/// <summary>The test of samples/Shop.</summary>
public sealed class ShopTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>The client's span for the batch begins after the cart has been read, and before the order is sent. The node dies then.</summary>
    [Fact]
    public async Task A_node_that_is_killed_in_the_middle_of_a_checkout_costs_no_order_no_sale_no_session_and_no_later_addition()
    {
        await using var cluster = await PatientCluster.StartAsync();
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Configuration["ConnectionStrings:shop"] = $"{cluster.ConnectionString};Timeout=90;Connection Timeout=60;Max Attempts=50";
        await using var app = await ShopApplication.BuildAsync(builder);
        await app.StartAsync(Cancel);
        using var browser = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(app.Urls.Single()) };

        foreach (var victim in cluster.Nodes)
        {
            await PostAsync("/cart/tea");
            await PostAsync("/cart/tea");
            await PostAsync("/cart/coffee");
            var less = $"/cart/tea/less?line={(await CartAsync()).Last().Line}";
            await PostAsync(less);
            await PostAsync(less);
            var seen = await CartAsync();
            await PostAsync("/cart/cocoa");
            var killed = default(Task);
            using var listener = new ActivityListener
            {
                ShouldListenTo = static source => source.Name == CoterieClient.TelemetryName,
                Sample = static (ref _) => ActivitySamplingResult.AllData,
                ActivityStarted = span => _ = span.DisplayName == "BATCH shop.checkouts" ? killed ??= victim.KillAsync() : null,
            };
            ActivitySource.AddActivityListener(listener);

            await PostAsync("/checkout", seen);

            await (killed ?? throw new InvalidOperationException("The checkout sent no batch"));
            Assert.Equal("cocoa", Assert.Single(await CartAsync()).Sku);
            await PostAsync($"/cart/cocoa/less?line={(await CartAsync()).Single().Line}");
            await victim.StartAsync(Cancel);
            await cluster.WaitUntilSettledAsync(Cancel);
        }

        var orders = await browser.GetFromJsonAsync<OrderPage>("/orders", Cancel);
        Assert.Equal([7.70m, 7.70m, 7.70m], orders!.Orders.Select(static order => order.Total));
        Assert.Equal(HttpStatusCode.BadRequest, (await browser.GetAsync("/orders?page=AAAA", Cancel)).StatusCode);

        // Writing an order again gives a new record, as a repeat does. All orders are of one customer, so only one shard has records.
        var db = app.Services.GetRequiredService<CoterieClient>();
        var (customer, order) = (await db.QueryFirstOrDefaultAsync<string>($"SELECT customer FROM checkouts", Cancel), orders.Orders[0]);
        await db.ExecuteAsync($"""
            INSERT INTO checkouts (customer, kind, id, sku, details) VALUES ({customer}, 'order', {order.Id}, '', {order}) USING TIMESTAMP 1
            """);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var records = new FeedReader<Checkout>(db, "checkouts").FollowAsync(static _ => 0, limit.Token);
        var last = await records.FirstAsync(static record => record.Timestamp == 1);
        while (await db.QueryFirstOrDefaultAsync<long>($"SELECT sum(checkpoint) FROM feed_leases", Cancel) < last.Number
            || await db.QueryFirstOrDefaultAsync<long>($"SELECT count(*) FROM sold_lines", Cancel) < 6)
        {
            await Task.Delay(50, limit.Token);
        }

        var sales = await browser.GetFromJsonAsync<ProductSales[]>("/sales", Cancel);
        Assert.Equal([new("coffee", 3, 12.60m), new("tea", 3, 10.50m)], sales!.OrderBy(static one => one.Product, StringComparer.Ordinal));
        await app.StopAsync(Cancel);

        async Task<CartLine[]> CartAsync() => (await browser.GetFromJsonAsync<CartLine[]>("/cart", Cancel))!;

        async Task PostAsync(string path, params CartLine[] shown)
        {
            using var form = new FormUrlEncodedContent(shown.Select(static line => KeyValuePair.Create("line", line.Line.ToString())));
            (await browser.PostAsync(path, form, Cancel)).EnsureSuccessStatusCode();
        }
    }
}
