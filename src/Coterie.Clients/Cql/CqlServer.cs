using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Coterie.Clients.Cql;

/// <summary>Where CQL is served, and what is shown there.</summary>
public sealed record CqlServer(IPEndPoint Address)
{
    /// <summary>Only sent if the server asks for them.</summary>
    public CqlCredentials? Credentials { get; init; }

    /// <summary>Whom to believe that it is the server; null: nothing is encrypted.</summary>
    public CertificateTrust? Trust { get; init; }

    /// <summary>Shown to a server that asks for one.</summary>
    public X509Certificate2? Certificate { get; init; }

    public static implicit operator CqlServer(IPEndPoint address) => new(address);

    public override string ToString() => Address.ToString();

    /// <exception cref="IOException">Nobody answers there, or it is not whom it should be.</exception>
    internal async Task<Stream> OpenAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(Address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Stream? stream = null;
        try
        {
            await socket.ConnectAsync(Address, cancellationToken);
            stream = new NetworkStream(socket, ownsSocket: true);
            return Trust is null ? stream : stream = await SecureAsync(stream, Trust, cancellationToken);
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (stream is not null)
            {
                await stream.DisposeAsync();
            }

            throw e switch
            {
                SocketException => new IOException($"Cannot connect to {Address}: {e.Message}", e),
                AuthenticationException => new IOException($"{Address} is not trusted: {e.Message}", e),
                _ => e,
            };
        }
    }

    private async Task<SslStream> SecureAsync(Stream stream, CertificateTrust trust, CancellationToken cancellationToken)
    {
        string? problem = null;
        var secured = new SslStream(stream);
        try
        {
            await secured.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = Address.Address.ToString(),
                    ClientCertificates = Certificate is null ? null : [Certificate],
                    CertificateChainPolicy = CertificateTrust.SystemPolicy,
                    RemoteCertificateValidationCallback = (_, certificate, chain, errors) => (problem = trust.Problem(certificate, chain, errors, CertificateTrust.OfServers)) is null,
                },
                cancellationToken);
            return secured;
        }
        catch (AuthenticationException e)
        {
            await secured.DisposeAsync();

            // An alert of the server's, and whatever else goes wrong in TLS, is an exception within this one. This one alone: what came was no TLS.
            throw problem is null && e.InnerException is null ? new TlsNotSpokenException(Address, e) : new AuthenticationException(problem ?? e.Message, e);
        }
    }
}

/// <summary>Who answers was asked for TLS, and has said something else.</summary>
public sealed class TlsNotSpokenException(IPEndPoint address, Exception inner) : IOException($"{address}: the server does not speak TLS", inner);
