using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Carts;
using Coterie.Clients.Feeds;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http.Features;

namespace Shop;

/// <summary>The shop's services and routes. The session, which Coterie also stores, identifies the customer.</summary>
public static class ShopApplication
{
    public static async Task<WebApplication> BuildAsync(WebApplicationBuilder builder)
    {
        CqlConverters.AddJson<Order>(JsonSerializerOptions.Default);
        builder.Services.AddCoterie("shop", options => options.Keyspace ??= "shop");
        builder.Services.AddCoterieCache("sessions").AddSession().AddSingleton<Store>();
        builder.Services.AddCoterieFeed<Checkout, Sales>(db => new(new FeedReader<Checkout>(db, "checkouts"), "sales"));
        builder.Services.AddDataProtection().SetApplicationName("shop").PersistKeyRingToCoterie("shop");
        builder.Services.Configure<FormOptions>(form => form.ValueCountLimit = CartStore.OrderLinesMax);

        var app = builder.Build();
        await app.Services.GetRequiredService<Store>().CreateSchemaAsync();
        app.UseExceptionHandler(new ExceptionHandlerOptions
        {
            StatusCodeSelector = error => error switch
            {
                NotAppliedException => 503,
                UnknownOutcomeException => 504,
                InvalidRequestException or InvalidDataException or ArgumentException => 400,
                _ => 500,
            },
            ExceptionHandler = _ => Task.CompletedTask,
        });
        app.UseSession();
        app.MapHealthChecks("/health");
        app.MapGet("/", PageAsync);
        app.MapGet("/cart", async (HttpContext http, Store store) => (await store.Carts.ReadAsync(await CustomerAsync(http), http.RequestAborted)).Lines);
        app.MapGet("/orders", async (HttpContext http, Store store, string? page) =>
            await store.OrdersAsync(await CustomerAsync(http), page, http.RequestAborted));
        app.MapGet("/sales", (Sales sales, CancellationToken cancellation) => sales.ReadAsync(cancellation));
        app.MapPost("/cart/{product}", async (HttpContext http, Store store, string product, Guid? id) =>
        {
            if (!Store.Prices.ContainsKey(product))
            {
                return Results.NotFound();
            }

            // The caller's id makes a retry count once. Hashing keeps it from giving the lines of two carts or products one id.
            var customer = await CustomerAsync(http);
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{customer} {product} {id ?? Guid.NewGuid()}"));
            await store.Carts.AddAsync(customer, product, quantity: 1, new Guid(hash[..16]), http.RequestAborted);
            return Results.Redirect("/");
        });
        app.MapPost("/cart/{product}/less", async (HttpContext http, Store store, string product, Guid line) =>
        {
            // The button names one unit, so a double click or a retry removes only that.
            await store.Carts.RemoveAsync(new Cart(await CustomerAsync(http), [new(product, line)]), product, http.RequestAborted);
            return Results.Redirect("/");
        });
        app.MapPost("/checkout", async (HttpContext http, Store store, Guid? id) =>
        {
            await store.CheckOutAsync(await SeenAsync(http, store), id ?? Guid.CreateVersion7(), http.RequestAborted);
            return Results.Redirect("/");
        });
        return app;
    }

    /// <summary>The lines that the customer's page showed, which its form sends back, and that are still in the cart.</summary>
    private static async Task<Cart> SeenAsync(HttpContext http, Store store)
    {
        var shown = (http.Request.HasFormContentType ? (await http.Request.ReadFormAsync(http.RequestAborted))["line"] : default).ToHashSet();
        var cart = await store.Carts.ReadAsync(await CustomerAsync(http), http.RequestAborted);
        return new Cart(cart.Customer, [.. cart.Lines.Where(line => shown.Contains(line.Line.ToString()))]);
    }

    private static async Task<string> CustomerAsync(HttpContext http)
    {
        await http.Session.LoadAsync(http.RequestAborted);
        if (http.Session.Get("customer") is not { } id)
        {
            http.Session.Set("customer", id = Guid.NewGuid().ToByteArray());
            await http.Session.CommitAsync(http.RequestAborted);
        }

        return new Guid(id).ToString();
    }

    /// <summary>The page shows only names from the price list, so nothing in it needs escaping.</summary>
    private static async Task<IResult> PageAsync(HttpContext http, Store store)
    {
        var customer = await CustomerAsync(http);
        var cart = await store.Carts.ReadAsync(customer, http.RequestAborted);
        var orders = await store.OrdersAsync(customer, null, http.RequestAborted);
        return Results.Content(
            $"""
            <!doctype html><html lang="en"><meta name="viewport" content="width=device-width"><title>Shop</title>
            <body style="font: 1.1rem system-ui; max-width: 30rem; margin: 2rem auto; padding: 0 1rem"><h1>Shop</h1>
            <form method="post">{string.Concat(Store.Prices.Select(price => $"<button formaction='/cart/{price.Key}'>{price.Key}, {Money(price.Value)}</button> "))}
            <h2>Cart</h2>{string.Concat(cart.Lines.Select(line => $"<input type='hidden' name='line' value='{line.Line}'>"))}
            {string.Concat(cart.Lines.GroupBy(line => line.Sku).Select(Product).DefaultIfEmpty("<p>Empty"))}</p>
            <button formaction="/checkout?id={Guid.CreateVersion7()}"{(cart.Lines.Count == 0 ? " disabled" : "")}>Check out</button></form>
            <h2>Latest orders</h2><ul>{string.Concat(orders.Orders.Select(order => $"<li>{string.Join(", ", order.Lines.Values.Select(item => item.Product))}: {Money(order.Total)}"))}</ul>
            """,
            "text/html; charset=utf-8");

        static string Product(IGrouping<string, CartLine> units) =>
            $"<p>{units.Count()} × {units.Key} <button formaction='/cart/{units.Key}/less?line={units.Last().Line}'>One less</button>";

        static string Money(decimal amount) => amount.ToString("0.00", CultureInfo.InvariantCulture);
    }
}
