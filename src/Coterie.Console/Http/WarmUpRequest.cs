using System.Net;
using System.Net.Security;
using Coterie.Clients.Cql;

namespace Coterie.WebConsole.Http;

/// <summary>
/// Warms up the console by requesting one page over its own socket, as a browser would. The first page is several times slower because of
/// framework setup and JIT compilation. Neither startup nor an early user waits for this request.
/// </summary>
internal sealed class WarmUpRequest : IAsyncDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _ending = new();

    /// <summary>Completes when the request has succeeded or failed. It never faults.</summary>
    public Task Asked { get; private set; } = Task.CompletedTask;

    /// <param name="trust">Validates the console's certificate; null for plain HTTP.</param>
    public void Ask(IPEndPoint console, CertificateTrust? trust) => Asked = AskAsync($"{(trust is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps)}://{console}/", trust);

    public async ValueTask DisposeAsync()
    {
        _ending.Cancel();
        await Asked;
        _ending.Dispose();
    }

    private async Task AskAsync(string console, CertificateTrust? trust)
    {
        // Yield, so that startup does not even wait for the HTTP client's setup.
        await Task.Yield();
        
        var handler = new SocketsHttpHandler { UseProxy = false };

        // The certificate need not name the listening address: this process is the server, and the request carries nothing.
        handler.SslOptions.RemoteCertificateValidationCallback =
            (_, certificate, chain, _) => trust?.Problem(certificate, chain, SslPolicyErrors.None, CertificateTrust.ServerAuthOid) is null;
        using var client = new HttpClient(handler) { Timeout = MaxWait };
        try
        {
            await client.GetByteArrayAsync(console, _ending.Token);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            // A failed warm-up is harmless: the first user just waits a little longer.
        }
    }
}
