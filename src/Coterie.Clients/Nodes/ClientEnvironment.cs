using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;

namespace Coterie.Clients.Nodes;

/// <summary>The client's clock, randomness and network. The simulator and the blocking client supply their own.</summary>
/// <param name="OpenAsync">Connects to an address. The host name, if there is one, is what the node's certificate must name.</param>
internal sealed record ClientEnvironment(TimeProvider Time, Random Random, Func<IPEndPoint, string?, CancellationToken, Task<Stream>> OpenAsync)
{
    /// <summary>Resolves a host name.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>> LookUpAsync { get; init; } = Dns.GetHostAddressesAsync;

    /// <summary>Gives write timestamps above all earlier ones, so that a late attempt loses against this client's later writes.</summary>
    public RisingNumber Timestamps { get; init; } = new();

    public ClientUsage Usage { get; init; } = new();

    public static ClientEnvironment Real(CoterieClientOptions options) => Real(options, static (server, stop) => server.OpenAsync(stop));

    public static ClientEnvironment Real(CoterieClientOptions options, Func<CqlServer, CancellationToken, Task<Stream>> open)
    {
        var trust = options.RootCertificate is { } root ? CertificateTrust.Load(root) : null;
        var certificate = options.ClientCertificate is { } own ? Load(own, options.ClientKey) : null;
        var usesTls = options.Tls || trust is not null || certificate is not null || options.ConfigureTls is not null;
        return new ClientEnvironment(TimeProvider.System, Random.Shared, (address, host, stop) => open(ServerAt(address, host), stop));

        CqlServer ServerAt(IPEndPoint address, string? host) => new(address)
        {
            Trust = trust,
            Certificate = certificate,
            ConfigureTls = !usesTls ? null : tls =>
            {
                tls.TargetHost = host ?? tls.TargetHost;
                options.ConfigureTls?.Invoke(tls);
            },
        };
    }

    /// <summary>Returns the addresses of a contact point, and its host name if it is not an address itself.</summary>
    /// <exception cref="IOException">The name does not resolve.</exception>
    public async Task<(IPEndPoint[] Addresses, string? Host)> ResolveAsync(string contactPoint, int port, CancellationToken cancellationToken)
    {
        if (IPEndPoint.TryParse(contactPoint, out var literal))
        {
            return ([literal.Port == 0 ? new IPEndPoint(literal.Address, port) : literal], null);
        }

        var (host, hostPort) = contactPoint.Split(':') is [var name, var text] && ushort.TryParse(text, out var own) ? (name, own) : (contactPoint, port);
        try
        {
            return ([.. (await LookUpAsync(host, cancellationToken)).Select(address => new IPEndPoint(address, hostPort))], host);
        }
        catch (Exception e) when (e is SocketException or ArgumentException or OperationCanceledException)
        {
            throw new IOException($"Cannot resolve {contactPoint}: {e.Message}", e);
        }
    }

    private static X509Certificate2 Load(string certificate, string? key)
    {
        try
        {
            return X509Certificate2.CreateFromPemFile(certificate, key);
        }
        catch (CryptographicException e)
        {
            throw new IOException($"{certificate}: {e.Message}", e);
        }
    }
}
