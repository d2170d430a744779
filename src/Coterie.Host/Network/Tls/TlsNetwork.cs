using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Cluster.Transport;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Network.Tls;

/// <summary>
/// Adds TLS to a network: for clients, and between nodes, where both sides present node certificates. The first byte distinguishes TLS from
/// plaintext, so one port can serve both while a cluster migrates.
/// </summary>
/// <remarks>
/// A rejected client still gets a connection, on which it receives the reason (<see cref="INetworkConnection.Refusal"/>). A TLS alert
/// cannot be sent from here, and drivers would otherwise wait until they time out.
/// </remarks>
/// <param name="peers">This node's peer listening address. All its outgoing connections also go to peers.</param>
internal sealed class TlsNetwork(INetwork network, TlsOptions options, NodeCertificates certificates, IPEndPoint peers, TimeProvider time, ILogger log) : INetwork
{
    /// <summary>The first byte of a TLS connection (RFC 8446, 5.1). No CQL or peer message starts with it.</summary>
    private const byte Handshake = 0x16;

    /// <summary>The handshake timeout, after which a silent connection is closed.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private const string NotPlain = "This server requires TLS";

    private readonly RefusalLog _refusals = new(time, log);

    /// <summary>
    /// The host names of all members and configured peers. A peer's certificate must have its address or one of these. Any of them will do,
    /// because addresses pass between members, and the handshake that follows tells which member has answered.
    /// </summary>
    public Func<IEnumerable<string>> PeerNames { get; init; } = static () => [];

    public async ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken)
    {
        var connection = await network.ConnectAsync(local, remote, cancellationToken);
        DateTimeOffset? validFrom = null;
        try
        {
            return options.Peers < PeerTls.Offered ? connection : await OpenAsync(connection, AuthenticateAsync, cancellationToken);
        }
        catch (IOException e) when (!cancellationToken.IsCancellationRequested)
        {
            // A clock that is behind, as after a boot without a battery, fails here before the handshake could compare the clocks.
            var failure = time.GetUtcNow() is var now && validFrom > now
                ? new ConnectFailure(ConnectFailureKind.Clock, string.Create(
                    CultureInfo.InvariantCulture,
                    $"the connecting node's clock says {now:u}, and the peer's certificate is valid only from {validFrom:u}"))
                : e.InnerException is AuthenticationException
                ? new ConnectFailure(ConnectFailureKind.Certificate, $"its certificate is not accepted ({e.Message})")
                : new ConnectFailure(ConnectFailureKind.Closed, "it closes TLS connections, as a node does whose Peer:Tls is Off");
            throw new ConnectFailedException(failure, e);
        }

        Task AuthenticateAsync(SslStream stream, ValidatorFactory trust, SslStreamCertificateContext own, CancellationToken end) =>
            stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = remote.Address.ToString(),
                    ClientCertificateContext = own,
                    CertificateChainPolicy = CertificateTrust.SystemPolicy,
                    RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
                    {
                        validFrom = (certificate as X509Certificate2)?.NotBefore;
                        return trust(CertificateTrust.ServerAuthOid, CertificateTrust.ClientAuthOid)(sender, certificate, chain, errors);
                    },
                },
                end);
    }

    public ValueTask<IAsyncDisposable> ListenAsync(IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken)
    {
        var isOfPeers = local.Equals(peers);
        var (isOff, isRequired) = isOfPeers ? (options.Peers == PeerTls.Off, options.Peers == PeerTls.Required) : (options.Clients == ClientTls.Off, options.Clients == ClientTls.Required);

        // Limit handshakes to half of the processors, so that a burst of them cannot starve established connections.
        var places = new SemaphoreSlim(Math.Max(1, Environment.ProcessorCount / 2));
        return network.ListenAsync(local, isOff ? handler : connection => ServeAsync(connection, handler, places, isOfPeers, isRequired), cancellationToken);
    }

    private async Task ServeAsync(INetworkConnection connection, Func<INetworkConnection, Task> handler, SemaphoreSlim places, bool isOfPeers, bool isRequired)
    {
        INetworkConnection? served;
        try
        {
            using var end = new CancellationTokenSource(MaxWait, time);
            if (await FirstByteAsync(connection, end.Token) is not { } first)
            {
                // The other side closed without sending anything: it was only probing whether this node is up.
                return;
            }

            served = first != Handshake ? Plain(connection, isOfPeers, isRequired) : await OpenAsync(
                connection,
                (stream, trust, own, cancellationToken) => stream.AuthenticateAsServerAsync(
                    new SslServerAuthenticationOptions
                    {
                        ServerCertificateContext = own,
                        CertificateChainPolicy = CertificateTrust.SystemPolicy,
                        ClientCertificateRequired = isOfPeers || options.NeedsClientCertificate,
                        RemoteCertificateValidationCallback = isOfPeers
                            ? trust(CertificateTrust.ServerAuthOid, CertificateTrust.ClientAuthOid)
                            : options.NeedsClientCertificate ? trust(CertificateTrust.ClientAuthOid) : null,
                    },
                    cancellationToken),
                end.Token,
                new HandshakePermit(places),
                tellsClient: !isOfPeers);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            _refusals.Refused(connection, e is IOException ? e.Message : "it was silent for too long");
            return;
        }

        if (served is null or { Refusal: not null })
        {
            _refusals.Refused(connection, served?.Refusal ?? NotPlain);
        }

        if (served is not null)
        {
            await handler(served);
        }
    }

    /// <returns>The plaintext connection to serve, or null if it must be closed without a reply.</returns>
    private static INetworkConnection? Plain(INetworkConnection connection, bool isOfPeers, bool isRequired) =>
        !isRequired ? connection : isOfPeers ? null : new PlainConnection(connection, NotPlain);

    /// <summary>Peeks at the first byte without consuming it. Returns null if the connection ended without data.</summary>
    private static async Task<byte?> FirstByteAsync(INetworkConnection connection, CancellationToken cancellationToken)
    {
        var result = await connection.Input.ReadAsync(cancellationToken);
        byte? first = result.Buffer.IsEmpty ? null : result.Buffer.FirstSpan[0];
        connection.Input.AdvanceTo(result.Buffer.Start);
        return first;
    }

    /// <exception cref="IOException">The other side failed authentication or disconnected.</exception>
    private async Task<INetworkConnection> OpenAsync(
        INetworkConnection connection,
        Func<SslStream, ValidatorFactory, SslStreamCertificateContext, CancellationToken, Task> authenticate,
        CancellationToken cancellationToken,
        HandshakePermit? turn = null,
        bool tellsClient = false)
    {
        string? problem = null;
        byte[][] shown = [];
        var current = certificates.Current;
        var stream = new SslStream(new DuplexStream(connection.Input, connection.Output, turn));
        try
        {
            await authenticate(stream, Trust, current.Own, cancellationToken);
            turn?.End();
            return new TlsConnection(
                connection, stream, problem is null ? null : $"This server requires a user certificate: {problem}",
                certificates.Watch(problem is null ? shown : [], connection.Abort));
        }
        catch (Exception e)
        {
            turn?.End();
            await stream.DisposeAsync();
            await connection.DisposeAsync();
            throw e is AuthenticationException ? new IOException(problem ?? e.Message, e) : e;
        }

        RemoteCertificateValidationCallback Trust(params string[] usages) => (_, certificate, chain, errors) =>
        {
            shown = [.. chain?.ChainElements.Select(static element => element.Certificate.RawData) ?? []];
            errors = NamedEndPoint.Match(PeerNames(), certificate, errors);
            return (problem = current.Trust.Problem(certificate, chain, errors, usages)) is null || tellsClient;
        };
    }

    /// <summary>Creates a callback that accepts only trusted certificates that allow all the given usages.</summary>
    private delegate RemoteCertificateValidationCallback ValidatorFactory(params string[] usages);
}
