namespace Coterie.WebConsole.Tests.Http;

/// <summary>An HTTP handler that validates each JSON response of the console's API against the OpenAPI document.</summary>
internal sealed class OpenApiValidatingHandler() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    private const string Document = "/api/openapi.json";

    private ApiDocument? _document;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        var path = request.RequestUri!.AbsolutePath;
        if (path.StartsWith("/api/", StringComparison.Ordinal) && path != Document && response.Content.Headers.ContentType?.MediaType == "application/json")
        {
            _document ??= await ReadAsync(new Uri(request.RequestUri, Document), cancellationToken);
            await response.Content.LoadIntoBufferAsync(cancellationToken);
            _document.AssertDescribes(request.Method.Method, path, (int)response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken));
        }

        return response;
    }

    private async Task<ApiDocument> ReadAsync(Uri address, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        using var response = await base.SendAsync(request, cancellationToken);
        return new ApiDocument(await response.Content.ReadAsStringAsync(cancellationToken));
    }
}
