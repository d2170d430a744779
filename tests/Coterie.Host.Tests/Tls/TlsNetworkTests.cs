using System.Buffers;
using System.Formats.Asn1;
using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Cluster.Transport;
using Coterie.Host.Certificates;
using Coterie.Host.Network;
using Coterie.Host.Network.Tls;
using Coterie.Host.Tests.Telemetry;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Tls;

/// <summary>Tests which certificates allow a TLS connection between nodes.</summary>
public sealed class TlsNetworkTests : IDisposable
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-tls-");
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly SocketNetwork _sockets = new(NullLoggerFactory.Instance, TimeProvider.System);
    private readonly IPEndPoint _address = FreeAddress.Take();

    public void Dispose()
    {
        _sockets.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Nodes_of_one_authority_reach_each_other()
    {
        using var authority = Authority("one");
        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Required);
        Assert.True(await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));
    }

    [Fact]
    public async Task A_certificate_from_the_future_is_blamed_on_the_clock()
    {
        using var authority = Authority("one");
        var nextMonth = new FakeTimeProvider(_time.GetUtcNow().AddDays(30));
        using var early = new CertificateMaker(nextMonth).MakeNode(authority, [_address.Address.ToString()], Year);
        await using var listener = await ListenAsync(Files("a", early, authority), PeerTls.Required);
        var network = Network(Node("b", authority, authority), PeerTls.Required);

        var failed = await Assert.ThrowsAsync<ConnectFailedException>(
            async () => await network.ConnectAsync(new IPEndPoint(IPAddress.Loopback, 0), _address, CancellationToken.None));

        Assert.Equal(ConnectFailureKind.Clock, failed.Failure.Kind);
    }

    [Theory]
    [InlineData("n2.db.test", true)]
    [InlineData("*.db.test", true)]
    [InlineData("mail.db.test", false)]
    public async Task A_certificate_without_an_address_must_have_the_name_of_a_peer(string name, bool isTrusted)
    {
        using var authority = Authority("one");
        using var named = new CertificateMaker(_time).MakeNode(authority, [name], Year);
        await using var listener = await ListenAsync(Files("a", named, authority), PeerTls.Required);
        Assert.Equal(isTrusted, await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));
    }

    [Fact]
    public async Task User_and_foreign_certificates_are_refused_as_peers()
    {
        using var authority = Authority("one");
        using var foreign = Authority("two");
        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Required);
        using var user = new CertificateMaker(_time).MakeUser(authority, "ann", Year);
        Assert.False(await IsServedAsync(Network(Files("user", user, authority), PeerTls.Offered)));
        Assert.False(await IsServedAsync(Network(Node("b", foreign, authority), PeerTls.Offered)));
        Assert.False(await IsServedAsync(_sockets));
    }

    [Fact]
    public async Task An_expired_peer_certificate_is_refused()
    {
        var longAgo = new CertificateMaker(new FakeTimeProvider(_time.GetUtcNow() - Year));
        using var authority = longAgo.MakeAuthority("one", 10 * Year);
        using var ended = longAgo.MakeNode(authority, ["127.0.0.1"], TimeSpan.FromDays(1));
        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Required);
        Assert.True(await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));
        Assert.False(await IsServedAsync(Network(Files("ended", ended, authority), PeerTls.Offered)));
    }

    [Fact]
    public async Task A_peer_with_a_certificate_for_another_address_is_not_trusted()
    {
        using var authority = Authority("one");
        using var other = new CertificateMaker(_time).MakeNode(authority, ["127.0.0.99"], Year);
        await using var listener = await ListenAsync(Files("other", other, authority), PeerTls.Required);
        Assert.False(await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));
    }

    /// <summary>This lets a cluster switch to TLS one node at a time.</summary>
    [Fact]
    public async Task In_Accepted_mode_one_port_serves_TLS_and_plaintext()
    {
        using var authority = Authority("one");
        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Accepted);
        Assert.True(await IsServedAsync(_sockets));
        Assert.True(await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));
    }

    [Fact]
    public async Task New_certificate_files_apply_to_the_next_connection_and_may_hold_two_authorities()
    {
        using var before = Authority("one");
        using var after = Authority("two");
        var files = Node("a", before, before);
        var node = Network(Node("b", after, before, after), PeerTls.Offered);
        await using var listener = await ListenAsync(files, PeerTls.Required);
        Assert.False(await IsServedAsync(node));

        Node("a", before, before, after);
        File.SetLastWriteTimeUtc(files.Authorities, DateTime.UtcNow.AddDays(-1));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await IsServedAsync(node));

        // An unreadable file leaves the loaded certificates in use.
        await File.WriteAllTextAsync(files.Authorities, "half of a file");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await IsServedAsync(node));
        File.Delete(files.Authorities);
        Directory.CreateDirectory(files.Authorities);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await IsServedAsync(node));
    }

    [Fact]
    public async Task A_revoked_certificate_is_refused_from_the_next_connection_on()
    {
        using var authority = Authority("one");
        var list = PathOf("revoked.txt");
        await File.WriteAllTextAsync(list, "# nobody yet\n");
        using var removed = new CertificateMaker(_time).MakeNode(authority, ["127.0.0.1"], Year);
        var (node, other) = (Network(Files("removed", removed, authority), PeerTls.Offered), Network(Node("b", authority, authority), PeerTls.Offered));
        await using var listener = await ListenAsync(Node("a", authority, authority) with { Revoked = list }, PeerTls.Required);
        Assert.True(await IsServedAsync(node));

        await File.AppendAllTextAsync(list, $"{RevokedCertificates.FingerprintOf(removed)} # its disk was sold");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(await IsServedAsync(node));
        Assert.True(await IsServedAsync(other));

        // A half-written revocation list does not readmit a revoked certificate.
        await File.WriteAllTextAsync(list, RevokedCertificates.FingerprintOf(removed)[..20]);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(await IsServedAsync(node));
        Assert.True(await IsServedAsync(other));
    }

    [Fact]
    public async Task An_open_connection_is_closed_when_its_certificate_is_revoked()
    {
        using var authority = Authority("one");
        var list = PathOf("revoked.txt");
        await File.WriteAllTextAsync(list, "");
        using var removed = new CertificateMaker(_time).MakeNode(authority, ["127.0.0.1"], Year);
        await using var listener = await ListenAsync(Node("a", authority, authority) with { Revoked = list }, PeerTls.Required);
        await using var connection = await Network(Files("removed", removed, authority), PeerTls.Offered).ConnectAsync(new IPEndPoint(IPAddress.Loopback, 0), _address, CancellationToken.None);
        await connection.Output.WriteAsync("hello"u8.ToArray());
        connection.Input.AdvanceTo((await connection.Input.ReadAtLeastAsync(5)).Buffer.End);
        var end = connection.Input.ReadAsync().AsTask();

        await File.WriteAllTextAsync(list, RevokedCertificates.KeyFingerprintOf(removed));
        _time.Advance(TimeSpan.FromSeconds(1));

        await Until(() => end.IsCompleted);
        Assert.True(end.IsFaulted || (await end).IsCompleted);
    }

    [Theory]
    [InlineData(256)]
    [InlineData(384)]
    [InlineData(521)]
    public void A_listed_fingerprint_also_refuses_the_certificate_with_its_signature_rewritten(int bits)
    {
        using var key = ECDsa.Create();
        key.KeySize = bits;
        using var revoked = new CertificateRequest("CN=ann", key, HashAlgorithmName.SHA256).CreateSelfSigned(_time.GetUtcNow(), _time.GetUtcNow() + Year);
        var parts = new AsnReader(revoked.RawData, AsnEncodingRules.DER).ReadSequence();
        var (writer, signature) = (new AsnWriter(AsnEncodingRules.DER), new AsnWriter(AsnEncodingRules.DER));
        using (writer.PushSequence())
        {
            writer.WriteEncodedValue(parts.ReadEncodedValue().Span);
            writer.WriteEncodedValue(parts.ReadEncodedValue().Span);
            var pair = new AsnReader(parts.ReadBitString(out _), AsnEncodingRules.DER).ReadSequence();
            using (signature.PushSequence())
            {
                signature.WriteInteger(pair.ReadInteger());
                signature.WriteInteger(new BigInteger(key.ExportExplicitParameters(false).Curve.Order, isUnsigned: true, isBigEndian: true) - pair.ReadInteger());
            }

            writer.WriteBitString(signature.Encode());
        }

        using var rewritten = X509CertificateLoader.LoadCertificate(writer.Encode());
        File.WriteAllText(PathOf("revoked.txt"), RevokedCertificates.FingerprintOf(revoked));

        Assert.NotEqual(revoked.Thumbprint, rewritten.Thumbprint);
        Assert.True(RevokedCertificates.Load(PathOf("revoked.txt")).Has(rewritten));
    }

    [Fact]
    public async Task An_outgoing_connection_refuses_a_revoked_certificate()
    {
        using var authority = Authority("one");
        using var removed = new CertificateMaker(_time).MakeNode(authority, ["127.0.0.1", _address.Address.ToString()], Year);
        await File.WriteAllTextAsync(PathOf("revoked.txt"), string.Join(':', Convert.FromHexString(RevokedCertificates.FingerprintOf(removed)).Select(static one => $"{one:x2}")));
        await using var listener = await ListenAsync(Files("removed", removed, authority), PeerTls.Required);
        Assert.True(await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));
        Assert.False(await IsServedAsync(Network(Node("b", authority, authority) with { Revoked = PathOf("revoked.txt") }, PeerTls.Offered)));
    }

    /// <summary>
    /// A certificate can name a URL for its issuer's certificate. Fetching it would let any peer choose what this node requests.
    /// </summary>
    [Fact]
    public async Task Issuer_URLs_in_untrusted_certificates_are_not_fetched()
    {
        using var authority = Authority("one");
        using var foreign = Authority("two");
        using var named = new TcpListener(IPAddress.Loopback, 0);
        named.Start();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=eve", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(ocspUris: null, caIssuersUris: [$"http://{named.LocalEndpoint}/authority.crt"]));
        using var signed = request.Create(foreign, _time.GetUtcNow(), _time.GetUtcNow().AddDays(1), [1, 2, 3]);
        using var stranger = signed.CopyWithPrivateKey(key);

        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Required);
        Assert.False(await IsServedAsync(Network(Files("eve", stranger, authority), PeerTls.Offered)));
        Assert.False(named.Pending());
    }

    [Fact]
    public async Task A_silent_connection_is_closed_after_the_handshake_timeout()
    {
        using var authority = Authority("one");
        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Required);
        var silent = new List<INetworkConnection>();
        for (var i = 0; i < 200; i++)
        {
            silent.Add(await _sockets.ConnectAsync(new IPEndPoint(IPAddress.Loopback, 0), _address, CancellationToken.None));
        }

        Assert.True(await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));
        foreach (var connection in silent)
        {
            var end = connection.Input.ReadAsync().AsTask();
            while (!end.IsCompleted)
            {
                _time.Advance(TimeSpan.FromSeconds(11));
                await Task.Yield();
            }

            await connection.DisposeAsync();
        }
    }

    [Fact]
    public async Task Abandoned_handshakes_neither_block_peers_nor_flood_the_log()
    {
        const int Count = 200;
        using var authority = Authority("one");
        using var heard = new HeardLines();
        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Required, heard);
        var hello = await HelloAsync();
        var left = new List<INetworkConnection>();
        for (var i = 0; i < Count; i++)
        {
            left.Add(await _sockets.ConnectAsync(new IPEndPoint(IPAddress.Loopback, 0), _address, CancellationToken.None));
            await left[i].Output.WriteAsync(hello);
        }

        // Each connection gets a reply, so each has held a handshake permit.
        foreach (var connection in left)
        {
            connection.Input.AdvanceTo((await connection.Input.ReadAsync().AsTask().WaitAsync(Deadline)).Buffer.End);
        }

        Assert.True(await IsServedAsync(Network(Node("b", authority, authority), PeerTls.Offered)));

        // All handshakes end before the clock goes on. Otherwise a slow server would spread them over many periods of the log.
        _time.Advance(TimeSpan.FromMinutes(1));
        foreach (var connection in left)
        {
            await Record.ExceptionAsync(() => connection.Input.CopyToAsync(Stream.Null)).AsTask().WaitAsync(Deadline);
            await connection.DisposeAsync();
        }

        while (heard.With("A connection from 127.0.0.1:").Count() + heard.With(" more connections to ").Sum(static line => int.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture)) < Count)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        Assert.InRange(heard.With("refused").Count(), 2, Count / 10);
    }

    [Fact]
    public async Task An_isolated_refusal_is_logged_at_once()
    {
        using var authority = Authority("one");
        using var foreign = Authority("two");
        using var heard = new HeardLines();
        await using var listener = await ListenAsync(Node("a", authority, authority), PeerTls.Required, heard);
        Assert.False(await IsServedAsync(_sockets));
        await Until(() => heard.With("was refused: This server requires TLS").Any());
        Assert.False(await IsServedAsync(Network(Node("b", foreign, authority), PeerTls.Offered)));
        await Until(() => heard.With("A connection from 127.0.0.1:").Count() == 2);
    }

    private static async Task Until(Func<bool> isSo)
    {
        using var end = new CancellationTokenSource(Deadline);
        while (!isSo())
        {
            end.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }

    /// <summary>Returns the bytes of a TLS ClientHello.</summary>
    private static async Task<byte[]> HelloAsync()
    {
        var (input, output) = (new Pipe(), new Pipe());
        await using var client = new SslStream(new DuplexStream(input.Reader, output.Writer));
        var opening = client.AuthenticateAsClientAsync("127.0.0.1");
        var result = await output.Reader.ReadAsync();
        var hello = result.Buffer.ToArray();
        await input.Writer.CompleteAsync();
        await Assert.ThrowsAsync<IOException>(() => opening);
        return hello;
    }

    private X509Certificate2 Authority(string name) => new CertificateMaker(_time).MakeAuthority(name, 10 * Year);

    private CertificateFiles Node(string name, X509Certificate2 authority, params X509Certificate2[] trusted)
    {
        using var node = new CertificateMaker(_time).MakeNode(authority, ["127.0.0.1", _address.Address.ToString()], Year);
        return Files(name, node, trusted);
    }

    private CertificateFiles Files(string name, X509Certificate2 own, params X509Certificate2[] trusted)
    {
        var (certificate, key, authorities) = (PathOf($"{name}.pem"), PathOf($"{name}.key"), PathOf($"{name}-authorities.pem"));
        using var secret = own.GetECDsaPrivateKey()!;
        File.WriteAllText(certificate, own.ExportCertificatePem());
        File.WriteAllText(key, secret.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(authorities, string.Join('\n', trusted.Select(static one => one.ExportCertificatePem())));
        return new CertificateFiles(certificate, key, authorities, PasswordFile: null);
    }

    private string PathOf(string file) => Path.Combine(_directory.FullName, file);

    private TlsNetwork Network(CertificateFiles files, PeerTls peers, ILogger? log = null) => new(
        _sockets, new TlsOptions(ClientTls.Off, false, peers, files), new NodeCertificates(files, _time, NullLogger<NodeCertificates>.Instance), _address, _time, log ?? NullLogger.Instance)
    {
        PeerNames = static () => ["n1.db.test", "n2.db.test"],
    };

    private ValueTask<IAsyncDisposable> ListenAsync(CertificateFiles files, PeerTls peers, ILogger? log = null) => Network(files, peers, log).ListenAsync(_address, EchoAsync, CancellationToken.None);

    private async Task<bool> IsServedAsync(INetwork network)
    {
        try
        {
            await using var connection = await network.ConnectAsync(new IPEndPoint(IPAddress.Loopback, 0), _address, CancellationToken.None);
            await connection.Output.WriteAsync("hello"u8.ToArray());
            var back = await connection.Input.ReadAtLeastAsync(5).AsTask().WaitAsync(Deadline);
            return back.Buffer.ToArray().AsSpan().SequenceEqual("hello"u8);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task EchoAsync(INetworkConnection connection)
    {
        var result = await connection.Input.ReadAtLeastAsync(5);
        await connection.Output.WriteAsync(result.Buffer.ToArray());
        connection.Input.AdvanceTo(result.Buffer.End);
        await connection.Input.ReadAsync();
    }
}
