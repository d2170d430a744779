using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Access;
using Coterie.Host.Certificates;
using Coterie.Host.Network;
using Coterie.Host.Network.Tls;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests;

/// <summary>Tests the metrics address, which other machines can reach.</summary>
public sealed class RemoteServerTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-remote-");
    private readonly IPEndPoint _address = FreeAddress.Take();
    private readonly CertificateMaker _maker = new(TimeProvider.System);

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("GET", "/metrics", "right", HttpStatusCode.OK)]
    [InlineData("GET", "/metrics", "wrong", HttpStatusCode.Unauthorized)]
    [InlineData("GET", "/metrics", null, HttpStatusCode.Unauthorized)]
    [InlineData("GET", "/healthz", null, HttpStatusCode.OK)]
    [InlineData("GET", "/api/status", "right", HttpStatusCode.NotFound)]
    [InlineData("POST", "/repair", "right", HttpStatusCode.NotFound)]
    [InlineData("POST", "/metrics", "right", HttpStatusCode.MethodNotAllowed)]
    public async Task Metrics_require_the_token_and_no_other_path_is_served(string method, string path, string? token, HttpStatusCode status)
    {
        await using var server = await StartAsync("right", certificates: null);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{_address}{path}");
        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        Assert.Equal(status, (await client.SendAsync(request)).StatusCode);
    }

    [Fact]
    public async Task Metrics_are_served_over_HTTPS_if_the_node_has_a_certificate()
    {
        using var authority = _maker.MakeAuthority("one", TimeSpan.FromDays(2));
        var files = Write(authority);
        await using var server = await StartAsync(token: null, new NodeCertificates(files, TimeProvider.System, NullLogger<NodeCertificates>.Instance));

        using var client = Client(authority, user: null);
        Assert.Equal("all of them", await client.GetStringAsync($"https://{_address}/metrics"));
        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetStringAsync($"http://{_address}/metrics"));
    }

    [Fact]
    public async Task The_certificate_of_a_user_reads_metrics_until_it_is_revoked()
    {
        using var authority = _maker.MakeAuthority("one", TimeSpan.FromDays(2));
        using var ann = _maker.MakeUser(authority, "ann", TimeSpan.FromDays(1));
        using var ben = _maker.MakeUser(authority, "ben", TimeSpan.FromDays(1));
        var list = Path.Combine(_directory.FullName, "revoked");
        await File.WriteAllTextAsync(list, "");
        var time = new FakeTimeProvider();
        await using var server = await StartAsync("right", new NodeCertificates(Write(authority) with { Revoked = list }, time, NullLogger<NodeCertificates>.Instance));
        Assert.True(await ReadsAsync(ann));
        await File.WriteAllTextAsync(list, RevokedCertificates.FingerprintOf(ann));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(await ReadsAsync(ann));
        Assert.True(await ReadsAsync(ben));

        async Task<bool> ReadsAsync(X509Certificate2 user)
        {
            using var client = Client(authority, user);
            try
            {
                return await client.GetStringAsync($"https://{_address}/metrics") == "all of them";
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }

    private CertificateFiles Write(X509Certificate2 authority)
    {
        using var node = _maker.MakeNode(authority, [_address.Address.ToString()], TimeSpan.FromDays(1));
        using var key = node.GetECDsaPrivateKey()!;
        var files = new CertificateFiles(Path.Combine(_directory.FullName, "pem"), Path.Combine(_directory.FullName, "key"), Path.Combine(_directory.FullName, "authority"), null);
        File.WriteAllText(files.Certificate, node.ExportCertificatePem());
        File.WriteAllText(files.Key!, key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(files.Authorities, authority.ExportCertificatePem());
        return files;
    }

    private static HttpClient Client(X509Certificate2 authority, X509Certificate2? user)
    {
        var chain = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        chain.CustomTrustStore.Add(authority);
        return new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { CertificateChainPolicy = chain, ClientCertificateContext = user is null ? null : SslStreamCertificateContext.Create(user, [authority], offline: true) },
        });
    }

    private async Task<HttpServer> StartAsync(string? token, NodeCertificates? certificates)
    {
        var routes = new Dictionary<string, AdminRoute>
        {
            ["/metrics"] = static (_, _) => new(new AdminAnswer(200, AdminAnswer.Prometheus, "all of them")),
            ["/healthz"] = static (_, _) => new(new AdminAnswer(200, AdminAnswer.PlainText, "ok\n")),
            ["/api/status"] = static (_, _) => new(new AdminAnswer(200, AdminAnswer.Json, "{}")),
        };
        var service = new AdminEndpoints(routes, new Dictionary<string, AdminJob>()).ForMonitoring();
        var gate = new AdminGate(static () => null, static () => ClusterMetadata.Empty, needsLogin: false, isLocal: false, file: null, token);
        var requests = new AdminRequests(service, peers: null, gate, allowsAnyHost: true, audit: null);
        var server = new HttpServer(_address, requests.AnswerAsync, listen => certificates?.Serve(listen, acceptsUserCertificates: true), AdminBody.DroppedBytesMax, connectionsMax: 10, NullLoggerFactory.Instance);
        await server.StartAsync(CancellationToken.None);
        return server;
    }
}
