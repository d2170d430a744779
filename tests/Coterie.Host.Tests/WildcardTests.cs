using System.Net;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Host.Certificates;
using Coterie.Host.Network;
using Coterie.Host.Start;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests;

/// <summary>Tests nodes that listen on every interface, and advertise an address that this machine lacks.</summary>
public sealed class WildcardTests : IDisposable
{
    private static readonly IPEndPoint Advertised = IPEndPoint.Parse("198.51.100.7:7000");

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-wildcard-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("0.0.0.0", "127.0.0.1")]
    [InlineData("::", "127.0.0.1")]
    [InlineData("::", "::1")]
    public async Task A_wildcard_accepts_and_connects_and_sees_the_real_address_of_a_client(string wildcard, string client)
    {
        SkipWithout(wildcard, client);
        var (listening, loopback) = (Free(wildcard), IPAddress.Parse(client));
        using var sockets = new SocketNetwork(NullLoggerFactory.Instance, TimeProvider.System);
        var network = new BoundNetwork(sockets, listening);
        var seen = new TaskCompletionSource<IPAddress>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var listener = await network.ListenAsync(
            Advertised, accepted => Task.FromResult(seen.TrySetResult(accepted.RemoteEndPoint.Address)), Cancel);

        await using var connection = await network.ConnectAsync(Advertised, new IPEndPoint(loopback, listening.Port), Cancel);

        Assert.Equal(loopback, await seen.Task.WaitAsync(Cancel));
    }

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public async Task A_wildcard_admin_address_needs_HTTPS_and_a_login_except_at_127_0_0_1(string wildcard)
    {
        const string Other = "127.0.0.2";
        SkipWithout(wildcard, Other);
        var (cql, admin) = (Free(wildcard), Free(wildcard));
        var maker = new CertificateMaker(TimeProvider.System);
        using var authority = maker.MakeAuthority("one", TimeSpan.FromDays(2));
        using var certificate = maker.MakeNode(authority, [Other], TimeSpan.FromDays(1));
        using var key = certificate.GetECDsaPrivateKey()!;
        var authorities = Write("authority", authority.ExportCertificatePem());
        string[] settings =
        [
            "--ClusterName=test", $"--DataDirectory={_directory.FullName}/data", $"--InitialNodes={Advertised}",
            $"--Cql:Address={cql}", $"--Peer:Address={Free(wildcard)}", $"--Peer:Advertise={Advertised}", $"--Admin:Address={admin}",
            "--Authentication:Enabled=true", "--Cql:Tls=Required", "--Peer:Tls=Required", $"--Tls:Authorities={authorities}",
            $"--Tls:Certificate={Write("pem", certificate.ExportCertificatePem())}",
            $"--Tls:Key={Write("key", key.ExportPkcs8PrivateKeyPem())}",
        ];
        var chain = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        chain.CustomTrustStore.Add(authority);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = chain } });
        var node = await EmbeddedNode.StartAsync(settings, NullLoggerFactory.Instance, Cancel);
        try
        {
            var status = await http.GetStringAsync($"http://127.0.0.1:{admin.Port}/api/status", Cancel);
            Assert.Contains($"{Advertised.Address}:{cql.Port}", status, StringComparison.Ordinal);

            var remote = $"{Other}:{admin.Port}";
            Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync($"https://{remote}/api/status", Cancel)).StatusCode);
            Assert.Equal(HttpStatusCode.Forbidden, (await http.PostAsync($"https://{remote}/role", null, Cancel)).StatusCode);
            await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://{remote}/api/status", Cancel));
            Assert.Equal("the port is taken by another process", PortCheck.ProblemWith(admin));

            var server = new CqlServer(IPEndPoint.Parse($"{Other}:{cql.Port}")) { Trust = CertificateTrust.Load(authorities) };
            await Assert.ThrowsAsync<CredentialsNeededException>(() => NodeClient.ConnectAsync(server, Cancel));
        }
        finally
        {
            await node.StopAsync();
        }
    }

    private static void SkipWithout(params string[] addresses) => Assert.SkipUnless(
        addresses.All(static address => PortCheck.ProblemWith(new IPEndPoint(IPAddress.Parse(address), 0)) is null),
        $"needs the addresses {string.Join(" and ", addresses)}");

    /// <summary>Finds a port that is free at every address.</summary>
    private static IPEndPoint Free(string wildcard)
    {
        while (true)
        {
            var address = new IPEndPoint(IPAddress.Parse(wildcard), FreeAddress.Take().Port);
            if (PortCheck.ProblemWith(address) is null)
            {
                return address;
            }
        }
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }
}
