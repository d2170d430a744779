using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Protocol;

namespace Coterie.Clients.Nodes;

/// <summary>The client's clock, randomness and network. The simulator and the blocking client supply their own.</summary>
/// <param name="OpenAsync">Connects to an address. With TLS, that is a <see cref="NamedEndPoint"/>.</param>
internal sealed record ClientEnvironment(TimeProvider Time, Random Random, Func<IPEndPoint, CancellationToken, Task<Stream>> OpenAsync)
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
        var configureTls = options.UsesTls ? options.ConfigureTls ?? (static _ => { }) : null;
        return new ClientEnvironment(TimeProvider.System, Random.Shared, (address, stop) =>
            open(new CqlServer(address) { Trust = trust, Certificate = certificate, ConfigureTls = configureTls }, stop));
    }

    /// <summary>Splits a host name from its optional port.</summary>
    public static (string Host, int Port) Split(string text, int defaultPort) =>
        text.Split(':') is [var host, var digits] && ushort.TryParse(digits, out var port) ? (host, port) : (text, defaultPort);

    /// <summary>Returns a random id. It is drawn from <see cref="Random"/>, so that a simulation's seed decides it.</summary>
    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        Random.NextBytes(bytes);
        return new Guid(bytes);
    }

    /// <summary>Returns the addresses of a contact point. Those of a host name carry that name, for the check of certificates.</summary>
    /// <exception cref="IOException">The name does not resolve.</exception>
    public async Task<IPEndPoint[]> ResolveAsync(string contactPoint, int port, CancellationToken cancellationToken)
    {
        if (IPEndPoint.TryParse(contactPoint, out var literal))
        {
            return [literal.Port == 0 ? new IPEndPoint(literal.Address, port) : literal];
        }

        var (host, hostPort) = Split(contactPoint, port);
        try
        {
            var addresses = await LookUpAsync(host, cancellationToken);
            return [.. addresses.Select(address => new NamedEndPoint(new IPEndPoint(address, hostPort), [host]))];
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
            return PemCertificate.Load(certificate, key);
        }
        catch (CryptographicException e)
        {
            throw new IOException($"{certificate}: {e.Message}", e);
        }
    }
}
