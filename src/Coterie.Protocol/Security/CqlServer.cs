using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Coterie.Protocol;

// Released signatures of Coterie.Host name this namespace.
namespace Coterie.Clients.Cql;

/// <summary>The address of a CQL server, and the credentials and TLS settings for connecting to it.</summary>
/// <param name="Address">A <see cref="NamedEndPoint"/> if the certificate may name something other than the IP address.</param>
public sealed record CqlServer(IPEndPoint Address)
{
    /// <summary>Only sent if the server asks for them.</summary>
    public CqlCredentials? Credentials { get; init; }

    /// <summary>The authorities that validate the server's certificate. If null, TLS is off unless <see cref="ConfigureTls"/> is set.</summary>
    public CertificateTrust? Trust { get; init; }

    /// <summary>The client certificate, presented if the server asks for one.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>Adjusts the TLS options. Without <see cref="Trust"/>, the system's authorities validate the server.</summary>
    public Action<SslClientAuthenticationOptions>? ConfigureTls { get; init; }

    public static implicit operator CqlServer(IPEndPoint address) => new(address);

    public override string ToString() => Address.ToString();

    /// <exception cref="IOException">The server is unreachable, or its certificate is not trusted.</exception>
    public Task<Stream> OpenAsync(CancellationToken cancellationToken) => OpenAsync(blocks: false, cancellationToken);

    /// <summary>Connects with blocking calls only, which do not need the thread pool.</summary>
    /// <exception cref="IOException">The server is unreachable, or its certificate is not trusted.</exception>
    public Stream Open(CancellationToken cancellationToken) => OpenAsync(blocks: true, cancellationToken).GetAwaiter().GetResult();

    private async Task<Stream> OpenAsync(bool blocks, CancellationToken cancellationToken)
    {
        var socket = new Socket(Address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Stream? stream = null;
        try
        {
            using var abort = blocks ? cancellationToken.Register(socket.Dispose) : default;
            if (blocks)
            {
                socket.Connect(Address);
            }
            else
            {
                await socket.ConnectAsync(Address, cancellationToken);
            }

            stream = new NetworkStream(socket, ownsSocket: true);
            return Trust is null && ConfigureTls is null ? stream : stream = await SecureAsync(stream, blocks, cancellationToken);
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
                _ when blocks && cancellationToken.IsCancellationRequested => new OperationCanceledException(cancellationToken),
                SocketException => new IOException($"Cannot connect to {Address}: {e.Message}", e),
                AuthenticationException => new IOException($"{Address} is not trusted: {e.Message}", e),
                _ => e,
            };
        }
    }

    private async Task<SslStream> SecureAsync(Stream stream, bool blocks, CancellationToken cancellationToken)
    {
        string? problem = null;
        var secured = new SslStream(stream);
        try
        {
            var hosts = NamedEndPoint.HostsOf(Address);

            // A copy, so that it differs from the same text if ConfigureTls assigns that.
            var defaultHost = new string(hosts[0].AsSpan());
            var options = new SslClientAuthenticationOptions
            {
                TargetHost = defaultHost,
                ClientCertificates = Certificate is null ? null : [Certificate],
            };
            if (Trust is { } trust)
            {
                options.CertificateChainPolicy = CertificateTrust.SystemPolicy;
                options.RemoteCertificateValidationCallback =
                    (_, certificate, chain, errors) => (problem = trust.Problem(certificate, chain, errors, CertificateTrust.ServerAuthOid)) is null;
            }

            ConfigureTls?.Invoke(options);

            // A host that ConfigureTls has set replaces all others.
            if (hosts.Count > 1 && ReferenceEquals(options.TargetHost, defaultHost))
            {
                var validate = options.RemoteCertificateValidationCallback
                    ?? ((_, _, _, errors) => (problem = errors == SslPolicyErrors.None ? null : errors.ToString()) is null);
                options.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
                    validate(sender, certificate, chain, NamedEndPoint.Match(hosts, certificate, errors));
            }

            if (blocks)
            {
                secured.AuthenticateAsClient(options);
            }
            else
            {
                await secured.AuthenticateAsClientAsync(options, cancellationToken);
            }

            return secured;
        }
        catch (AuthenticationException e)
        {
            await secured.DisposeAsync();

            // Server alerts and other TLS errors come with an inner exception. If there is none, the response was not TLS.
            throw Trust is not null && problem is null && e.InnerException is null ? new TlsNotSpokenException(Address, e) : new AuthenticationException(problem ?? e.Message, e);
        }
    }
}

/// <summary>The server replied to the TLS handshake with something that is not TLS.</summary>
public sealed class TlsNotSpokenException(IPEndPoint address, Exception inner) : IOException($"{address}: the server does not speak TLS", inner);
