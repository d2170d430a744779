using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Coterie.WebConsole.Lab;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.WebConsole.Tests.Http;

/// <summary>A console on its own port, with an HTTP client for its API.</summary>
internal sealed class ConsoleOverSocket : IAsyncDisposable
{
    private ConsoleOverSocket(ConsoleServer server) => Server = server;

    public ConsoleServer Server { get; }

    public HttpClient Client { get; } = new(new OpenApiValidatingHandler());

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <param name="cluster">Null for a console without nodes.</param>
    /// <param name="lab">Null for a console without a lab.</param>
    public static async Task<ConsoleOverSocket> StartAsync(ConsoleCluster? cluster = null, ILabNodes? lab = null) => new(await ConsoleServer.StartAsync(
        new IPEndPoint(IPAddress.Loopback, 0), cluster ?? new ConsoleCluster([]), TimeProvider.System, NullLoggerFactory.Instance, lab, Cancel));

    public async Task<ApiDocument> DocumentAsync() => new(await Client.GetStringAsync(Address("/api/openapi.json"), Cancel));

    /// <param name="page">The page to read the token from.</param>
    public async Task<string> TokenAsync(string page = "/") =>
        Regex.Match(await Client.GetStringAsync(Address(page), Cancel), "name=\"coterie-token\" content=\"([^\"]+)\"").Groups[1].Value;

    public string Address(string path) => $"http://{Server.Address}{path}";

    /// <param name="token">The page token; null to omit the header.</param>
    /// <param name="body">The JSON body; null for none.</param>
    public async Task<(HttpStatusCode Status, JsonObject Answer)> SendAsync(string method, string path, string? token, string? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), Address(path));
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation("X-Coterie-Token", token);
        }

        using var response = await Client.SendAsync(request, Cancel);
        return (response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync(Cancel))!.AsObject());
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Server.DisposeAsync();
    }
}
