using System.Net;
using Coterie.Clients.Carts;

namespace Coterie.AspNetCore.Tests;

/// <summary>A browser that sends requests to instances of a sample application.</summary>
/// <param name="customer">Holds the session's cookie. The devices of one customer share it.</param>
/// <param name="shops">
/// The instances. A request that fails is repeated at the next one. If there is only one, the request must succeed.
/// </param>
internal sealed class ShopDevice(HttpClient customer, IReadOnlyList<SampleProcess> shops, CancellationToken cancellation)
{
    public static HttpClient NewCustomer() => new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });

    public async Task<T> GetAsync<T>(string path) =>
        (await (await SendAsync(path, customer.GetAsync)).Content.ReadFromJsonAsync<T>(cancellation))!;

    /// <param name="shown">The lines that the page's form sends back.</param>
    public Task<HttpResponseMessage> PostAsync(string path, params CartLine[] shown) =>
        SendAsync(path, (url, stop) => customer.PostAsync(url, FormOf(shown), stop));

    /// <summary>Posts once, to the first instance, and returns the status.</summary>
    public async Task<HttpStatusCode> TryPostAsync(string path, CartLine[] shown)
    {
        using var form = FormOf(shown);
        using var response = await customer.PostAsync(new Uri(shops[0].Url, path), form, cancellation);
        return response.StatusCode;
    }

    private static FormUrlEncodedContent FormOf(CartLine[] shown) =>
        new(shown.Select(static line => KeyValuePair.Create("line", $"{line.Line}")));

    private async Task<HttpResponseMessage> SendAsync(string path, Func<Uri, CancellationToken, Task<HttpResponseMessage>> send)
    {
        var response = shops is [var only] ? await send(new Uri(only.Url, path), cancellation) : await RepeatAsync(path, send);
        Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.Found, $"{path}: {response.StatusCode}");
        return response;
    }

    /// <summary>Repeats a request at the next instance, with a growing timeout, until one serves it.</summary>
    private async Task<HttpResponseMessage> RepeatAsync(string path, Func<Uri, CancellationToken, Task<HttpResponseMessage>> send)
    {
        for (var (attempt, first) = (1, Random.Shared.Next(shops.Count)); ; attempt++)
        {
            cancellation.ThrowIfCancellationRequested();
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(attempt));
            try
            {
                var response = await send(new Uri(shops[(first + attempt) % shops.Count].Url, path), patience.Token);
                if (response.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout))
                {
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
