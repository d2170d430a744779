using System.Buffers;
using System.Net;
using System.Security.Authentication;
using Amazon.Runtime;
using Coterie.Clients.Cql;
using Coterie.Host.ObjectStores;

namespace Coterie.S3;

/// <summary>Gives the SDK an HTTP client that trusts the configured authorities and limits the upload rate.</summary>
/// <remarks>The rate is limited here and not in the source stream, because the SDK also reads a body to sign it.</remarks>
internal sealed class S3Http(S3Options options) : HttpClientFactory
{
    /// <summary>Connections are renewed, because the addresses behind a store's name change.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    private readonly UploadRate _rate = new(options.UploadBytesPerSecond, options.Time);

    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            ConnectTimeout = options.StallTimeout,
            PooledConnectionLifetime = ConnectionLifetime,
        };
        sockets.SslOptions.CertificateChainPolicy = CertificateTrust.SystemPolicy;
        if (options.Trust is { } trust)
        {
            sockets.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                trust.Problem(certificate, chain, errors, CertificateTrust.ServerAuthOid) is { } problem
                    ? throw new AuthenticationException(problem)
                    : certificate is not null;
        }

        return new HttpClient(new PacingHandler(new S3Responses(sockets), _rate)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    private sealed class PacingHandler(HttpMessageHandler inner, UploadRate rate) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Put && request.Content is { } body && S3Attempt.Current is { } attempt)
            {
                request.Content = new PacedContent(body, rate, attempt);
                foreach (var (name, values) in body.Headers.NonValidated)
                {
                    request.Content.Headers.TryAddWithoutValidation(name, values);
                }
            }

            return base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class PacedContent(HttpContent body, UploadRate rate, S3Attempt attempt) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, attempt.Token);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            var source = await body.ReadAsStreamAsync(cancellationToken);
            using var piece = MemoryPool<byte>.Shared.Rent(UploadRate.PieceBytes);
            var sent = 0L;
            while (await source.ReadAsync(piece.Memory, cancellationToken) is > 0 and var length)
            {
                await attempt.SuspendAsync(rate.WaitAsync(length, cancellationToken));
                await stream.WriteAsync(piece.Memory[..length], cancellationToken);
                sent += length;
                attempt.Sent?.Invoke(sent);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = body.Headers.ContentLength ?? 0;
            return body.Headers.ContentLength is not null;
        }
    }
}
